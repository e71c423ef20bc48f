package node

import (
	"context"
	"fmt"
	"math"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/csi/internal/node/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/luks"
)

func luksVolume(v volume, namespace initiator.Device) luks.Volume {
	return luks.Volume{Owner: v.handle.UID, Device: namespace.Path, Number: namespace.Number, Size: namespace.Size}
}

func deviceOf(m luks.Mapping, namespace initiator.Device) initiator.Device {
	return initiator.Device{Identity: namespace.Identity, Name: m.Name(), Path: m.Path, Number: m.Number, Size: m.Size}
}

// unlock returns the device that holds the volume's plain text.
func (s *Server) unlock(ctx context.Context, r stageRequest, namespace initiator.Device) (initiator.Device, error) {
	if !r.publish.Encrypted {
		return namespace, nil
	}
	v := luksVolume(r.volume, namespace)
	v.ReadOnly = r.readOnly
	m, open, err := s.mappingOver(r.volume, namespace)
	if err != nil {
		return initiator.Device{}, err
	}
	if !open {
		if err := s.ensureHeader(ctx, r, v); err != nil {
			return initiator.Device{}, err
		}
		var changed bool
		if m, changed, err = s.crypt.Unlock(ctx, v, r.passphrases); err != nil {
			return initiator.Device{}, err
		} else if changed {
			s.log.Info("the passphrase was changed", "volume", r.id)
		}
	}
	s.passphrases.Store(r.id, r.passphrases)
	m, err = s.crypt.Fit(ctx, v, m)
	return deviceOf(m, namespace), err
}

// ensureHeader writes a header only to a device on which nothing was ever stored, whatever the passphrase.
func (s *Server) ensureHeader(ctx context.Context, r stageRequest, v luks.Volume) error {
	content, err := s.filesystems.Probe(ctx, v.Device)
	if err != nil {
		return err
	}
	if !content.Blank {
		unfinished, err := s.crypt.Unfinished(ctx, v)
		if err != nil || !unfinished && content.LUKS {
			return err
		}
		if !unfinished {
			return fmt.Errorf("%w: the volume is encrypted, and %s holds %s", formatonce.ErrRefused, v.Device, content.Description)
		}
	}
	record, ref := r.publish.Recorded, r.publish.Attachment
	if !record.Finished() {
		if record, err = s.recorder.Load(ctx, ref); err != nil {
			return fmt.Errorf("%w: load it from attachment %s/%s: %w", formatonce.ErrRecord, ref.Namespace, ref.Name, err)
		}
	}
	switch {
	case record.Started():
		return fmt.Errorf("%w: filesystem %s %s is recorded, and %s has no LUKS header", formatonce.ErrRefused, record.Type, record.UUID, v.Device)
	case r.readOnly:
		return fmt.Errorf("%w: %s has no LUKS header, and the volume is read by many nodes", formatonce.ErrRefused, v.Device)
	}
	return s.crypt.Format(ctx, v, r.passphrases.Current, r.block)
}

// passphrasesAgain are those for a stage that a publish has to repeat. kubelet passes it the node-publish
// Secret, which most classes do not name.
func (s *Server) passphrasesAgain(r stageRequest, secrets map[string]string) (luks.Passphrases, error) {
	if !r.publish.Encrypted {
		return luks.Passphrases{}, nil
	}
	if known, ok := s.passphrases.Load(r.id); ok && len(secrets) == 0 {
		return known.(luks.Passphrases), nil
	}
	if len(secrets) == 0 {
		return luks.Passphrases{}, fmt.Errorf("%w: it was attached again without being unstaged, and the plugin has restarted since; "+
			"stop its pods on this node, so that kubelet stages it again", luks.ErrPassphrase)
	}
	return luks.ParsePassphrases(secrets)
}

// mappingOver finds the volume's mapping of this device.
func (s *Server) mappingOver(v volume, namespace initiator.Device) (luks.Mapping, bool, error) {
	all, err := s.crypt.List()
	for _, m := range all {
		if m.Owner == v.handle.UID && m.Usable() && namespace.Is(m.Backing) {
			return m, true, nil
		}
	}
	return luks.Mapping{}, false, err
}

// plain is the volume's mapping of the namespace, or without one the namespace.
func (s *Server) plain(v volume, namespace initiator.Device) (initiator.Device, error) {
	m, found, err := s.mappingOver(v, namespace)
	if !found {
		return namespace, err
	}
	return deviceOf(m, namespace), nil
}

// observe is Initiator.Observe for the device that pods use.
func (s *Server) observe(v volume) (initiator.Device, []initiator.Path, error) {
	device, paths, err := s.initiator.Observe(identityOf(v))
	if err == nil {
		device, err = s.plain(v, device)
	}
	return device, paths, err
}

// blocks are the volume's present namespaces, and its mappings of them.
func (s *Server) blocks(v volume) ([]initiator.Block, error) {
	blocks, err := s.initiator.Blocks(volumeNQN(v))
	if err != nil {
		return nil, err
	}
	all, err := s.crypt.List()
	for _, m := range all {
		if m.Owner == v.handle.UID && slices.ContainsFunc(blocks, func(b initiator.Block) bool { return b.Number == m.Backing }) {
			blocks = append(blocks, initiator.Block{Name: m.Name(), Number: m.Number})
		}
	}
	return blocks, err
}

// resize waits until the device that pods use has at least this size.
func (s *Server) resize(ctx context.Context, v volume, atLeast int64) (initiator.Device, error) {
	namespace, err := s.initiator.Resize(ctx, identityOf(v), atLeast)
	if err != nil {
		return initiator.Device{}, err
	}
	m, encrypted, err := s.mappingOver(v, namespace)
	if !encrypted {
		return namespace, err
	}
	if namespace, err = s.initiator.Resize(ctx, identityOf(v), atLeast+min(luks.HeaderSize, math.MaxInt64-atLeast)); err != nil {
		return initiator.Device{}, err
	}
	// Zeroing what a raw volume has gained may take longer than any call.
	err = s.mounting.Join(ctx, mountJob(v), func(job context.Context) error {
		return s.holding(job, namespace, func() error {
			_, err := s.crypt.Fit(job, luksVolume(v, namespace), m)
			return err
		})
	})
	if err != nil {
		return initiator.Device{}, err
	}
	device, err := s.plain(v, namespace)
	if err == nil && device.Size < atLeast {
		err = fmt.Errorf("%w: %s has %d bytes, want %d", initiator.ErrTooSmall, device.Path, device.Size, atLeast)
	}
	return device, err
}

// closeDeadMappings closes those whose namespace is gone. One that a target path still shows stays: its number
// would go to another volume, which the pod could then read.
func (s *Server) closeDeadMappings(ctx context.Context, v volume) error {
	all, err := s.crypt.List()
	if all = slices.DeleteFunc(all, func(m luks.Mapping) bool { return m.Owner != v.handle.UID }); err != nil || len(all) == 0 {
		return err
	}
	present, err := s.initiator.Blocks(volumeNQN(v))
	if err != nil {
		return err
	}
	mounts, err := s.filesystems.Mounts()
	if err != nil {
		return err
	}
	for _, m := range all {
		if slices.ContainsFunc(present, func(b initiator.Block) bool { return b.Number == m.Backing }) ||
			slices.ContainsFunc(mounts, func(shown filesystem.Mount) bool { return shown.DeviceNode() == m.Name() }) {
			continue
		}
		if err := s.crypt.Close(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// checkMappingOwner refuses a mount of another volume's mapping.
func (s *Server) checkMappingOwner(r pathRequest, mount filesystem.Mount) error {
	all, err := s.crypt.List()
	for _, m := range all {
		if m.Number == mount.Number && m.Owner != r.handle.UID {
			return refusef(codes.FailedPrecondition, "%s is a mount of the encrypted volume with UID %s, not of volume %s", r.path, m.Owner, r.id)
		}
	}
	return err
}
