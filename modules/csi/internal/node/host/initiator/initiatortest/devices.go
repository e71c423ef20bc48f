package initiatortest

import (
	"io"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Resolve reports which volume (by NQN) is behind a device path.
func (k *Kernel) Resolve(path string) (nqn string, number initiator.Number, ok bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if h := k.head(path); h != nil {
		return h.volume, h.number, true
	}
	return "", initiator.Number{}, false
}

// Size is the size in bytes of the volume behind a device path, 0 without one.
func (k *Kernel) Size(path string) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	if h := k.head(path); h != nil {
		return h.size
	}
	return 0
}

func (k *Kernel) head(path string) *head {
	if filepath.Dir(path) != k.Dev() {
		return nil
	}
	for _, s := range k.subsystems {
		for _, h := range s.heads {
			if !h.gone && h.name == filepath.Base(path) {
				return h
			}
		}
	}
	return nil
}

// OpenDevice implements initiator.Kernel.
func (k *Kernel) OpenDevice(path string) (io.Closer, initiator.Number, error) {
	op := "open " + filepath.Base(path)
	if err := k.fault(op); err != nil {
		return nil, initiator.Number{}, err
	}
	k.mu.Lock()
	h := k.head(path)
	if h == nil {
		k.mu.Unlock()
		return nil, initiator.Number{}, unix.ENOENT
	}
	h.holders++
	k.mu.Unlock()
	return &holder{k: k, h: h}, h.number, k.fault(op + " done")
}

// ReadDevice implements initiator.Kernel.
func (k *Kernel) ReadDevice(path string, _ int64) error {
	if err := k.fault("read " + filepath.Base(path)); err != nil {
		return err
	}
	if _, _, found := k.Resolve(path); !found {
		return unix.ENOENT
	}
	return nil
}

// PathOf is the path of the device with this number, or "".
func (k *Kernel) PathOf(number initiator.Number) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, s := range k.subsystems {
		for _, h := range s.heads {
			if !h.gone && h.number == number {
				return filepath.Join(k.Dev(), h.name)
			}
		}
	}
	return ""
}

type holder struct {
	k    *Kernel
	h    *head
	once sync.Once
}

func (o *holder) Close() error {
	o.once.Do(func() {
		o.k.mu.Lock()
		defer o.k.mu.Unlock()
		o.h.holders--
	})
	return nil
}
