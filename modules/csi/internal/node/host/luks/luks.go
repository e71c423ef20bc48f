// Package luks encrypts a volume on the node that uses it, in the LUKS2 format of cryptsetup.
//
// A device's zeros decrypt to noise, and a raw volume must read zero wherever it was not written. So its header
// records how many bytes were zeroed through the cipher, and no pod gets a mapping that is larger.
package luks

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/distort-io/distort/modules/api/errortext"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
)

// HeaderSize is where the data begins on the device.
const HeaderSize = v1alpha1.LUKSHeaderSize

// Errors that callers branch on.
var (
	// ErrPassphrase: there is none, or none that opens the header.
	ErrPassphrase = errors.New(errortext.PassphraseRefused)
	// ErrHeader: the header is damaged, or not as this package writes it.
	ErrHeader = errors.New(errortext.DeviceRefused)
)

// Volume is an encrypted device, which the caller holds open.
type Volume struct {
	// Owner is the volume's UID.
	Owner  string
	Device string
	Number blockdev.Number
	// Size is that of the device in bytes.
	Size int64
	// ReadOnly: other nodes read the volume too, so its header is not written.
	ReadOnly bool
}

// Mapping is a device of dm-crypt.
type Mapping struct {
	Owner string
	// Path is its device node, and Backing the device that it decrypts.
	Path            string
	Number, Backing blockdev.Number
	// Size in bytes is 0 if the process that created it was killed.
	Size int64
	// Scratch: it serves only to zero.
	Scratch bool
}

// Name is that of its device node, such as dm-3.
func (m Mapping) Name() string { return filepath.Base(m.Path) }

// Usable reports whether pods can have it.
func (m Mapping) Usable() bool { return m.Size > 0 && !m.Scratch }

// NotZeroed is what Host.Zeroed answers for a volume that began with a filesystem, and is never zeroed.
const NotZeroed = -1

// Host has the effects; Linux is the real one. Each may hang for as long as the device does.
type Host interface {
	// Unfinished reports whether Format was interrupted on the device.
	Unfinished(v Volume) (bool, error)
	// Format writes a header with a new volume key. With raw, Zeroed answers 0 afterwards.
	Format(ctx context.Context, v Volume, p Passphrase, raw bool) error
	// Open maps all of the device.
	Open(ctx context.Context, v Volume, p Passphrase) (Mapping, error)
	// Reopen is Open with the key of another mapping of the volume.
	Reopen(ctx context.Context, v Volume, like Mapping) (Mapping, error)
	// ChangePassphrase leaves a header that one of the two opens, wherever it is interrupted.
	ChangePassphrase(ctx context.Context, v Volume, from, to Passphrase) error
	// Zeroed is up to which byte of the plain text the volume was zeroed.
	Zeroed(ctx context.Context, v Volume) (int64, error)
	// Zero writes zeros with the key of the mapping, also beyond its end, and then records the end.
	// It skips sectors that were written before.
	Zero(ctx context.Context, v Volume, m Mapping, from, to int64) error
	// Resize changes the size of a mapping that may be in use.
	Resize(ctx context.Context, m Mapping, size int64) error
	// List reads the mappings of a volume, or of all if owner is empty. It opens no device.
	List(owner string) ([]Mapping, error)
	// Close removes a mapping, or has the kernel do so when its last user is gone.
	Close(ctx context.Context, m Mapping) error
}

// Volumes works on a Host. A call that hangs is abandoned when its context ends, and joined instead of repeated.
type Volumes struct {
	host  Host
	calls detach.Group
}

// New returns the volumes of a host.
func New(host Host) *Volumes { return &Volumes{host: host} }

func (v Volume) call(what string) string { return fmt.Sprintf("%s %s (%s)", what, v.Device, v.Number) }

// List is Host.List.
func (s *Volumes) List(owner string) ([]Mapping, error) { return s.host.List(owner) }

// Unfinished is Host.Unfinished.
func (s *Volumes) Unfinished(ctx context.Context, v Volume) (bool, error) {
	return detach.Join(ctx, &s.calls, v.call("read the start of"), func() (bool, error) { return s.host.Unfinished(v) })
}

// Format is Host.Format.
func (s *Volumes) Format(ctx context.Context, v Volume, p Passphrase, raw bool) error {
	return s.calls.Do(ctx, v.call("write a LUKS header to"), func() error { return s.host.Format(ctx, v, p, raw) })
}

// Close is Host.Close.
func (s *Volumes) Close(ctx context.Context, m Mapping) error {
	return s.calls.Do(ctx, "close "+m.Path, func() error { return s.host.Close(ctx, m) })
}

// Unlock maps a volume that has no usable mapping. A header that only a previous passphrase opens is first
// changed to the current one, and changed says so.
func (s *Volumes) Unlock(ctx context.Context, v Volume, p Passphrases) (_ Mapping, changed bool, _ error) {
	type result struct {
		mapping Mapping
		changed bool
	}
	r, err := detach.Join(ctx, &s.calls, v.call("unlock"), func() (r result, err error) {
		if err := s.closeUnusable(ctx, v); err != nil {
			return r, err
		}
		r.mapping, err = s.host.Open(ctx, v, p.Current)
		for _, previous := range p.Previous {
			if !errors.Is(err, ErrPassphrase) {
				break
			}
			if v.ReadOnly {
				r.mapping, err = s.host.Open(ctx, v, previous)
			} else if err = s.host.ChangePassphrase(ctx, v, previous, p.Current); err == nil {
				r.changed = true
				r.mapping, err = s.host.Open(ctx, v, p.Current)
			}
		}
		if errors.Is(err, ErrPassphrase) {
			err = fmt.Errorf("%w: the Secret's %q is not the volume's, nor is any %q; nothing was written", ErrPassphrase, currentField, previousField)
		}
		return r, err
	})
	return r.mapping, r.changed, err
}

// Reopen maps a volume that has no usable mapping, with the key of a mapping over its former device.
func (s *Volumes) Reopen(ctx context.Context, v Volume, like Mapping) (Mapping, error) {
	return detach.Join(ctx, &s.calls, v.call("reopen"), func() (Mapping, error) {
		if err := s.closeUnusable(ctx, v); err != nil {
			return Mapping{}, err
		}
		return s.host.Reopen(ctx, v, like)
	})
}

// closeUnusable closes what a killed process has left over the device.
func (s *Volumes) closeUnusable(ctx context.Context, v Volume) error {
	all, err := s.host.List(v.Owner)
	for _, m := range all {
		if m.Backing == v.Number && !m.Usable() {
			err = errors.Join(err, s.host.Close(ctx, m))
		}
	}
	return err
}

// zeroStep is how much is zeroed before that is recorded, in bytes.
const zeroStep = 16 << 30

// Fit gives the mapping the size of its device, after zeroing what a raw volume has gained. Nobody
// zeroes a volume that many nodes read: it keeps the size of its source.
func (s *Volumes) Fit(ctx context.Context, v Volume, m Mapping) (Mapping, error) {
	return detach.Join(ctx, &s.calls, v.call("fit the mapping of"), func() (Mapping, error) {
		if err := s.closeUnusable(ctx, v); err != nil {
			return m, err
		}
		zeroed, err := s.host.Zeroed(ctx, v)
		if err != nil {
			return m, err
		}
		size := v.Size - HeaderSize
		if v.ReadOnly && zeroed == 0 {
			return m, fmt.Errorf("%w: it is a copy of a volume that was never staged to the end, and is read by many nodes", ErrHeader)
		} else if v.ReadOnly && zeroed != NotZeroed {
			size = min(size, zeroed)
		}
		for zeroed != NotZeroed && zeroed < size {
			to := min(zeroed+zeroStep, size)
			if err := s.host.Zero(ctx, v, m, zeroed, to); err != nil {
				return m, err
			}
			zeroed = to
		}
		if m.Size == size {
			return m, nil
		}
		err = s.host.Resize(ctx, m, size)
		m.Size = size
		return m, err
	})
}
