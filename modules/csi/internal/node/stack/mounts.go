package stack

import (
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
)

// users lists the mounts of the volume but for those at exceptPath: filesystems and bound device nodes.
// Further devices, which may be gone, can be given by number.
func (s *Stack) users(st *State, exceptPath string, further ...blockdev.Number) ([]filesystem.Mount, error) {
	nodes := map[string]bool{}
	for _, b := range st.blocks {
		nodes[b.Name] = true
	}
	loops, err := s.Loops.List(s.UID)
	if err != nil {
		return nil, err
	}
	for _, l := range loops {
		nodes[l.Name()] = true
	}
	mounts, err := s.Filesystems.Mounts()
	return slices.DeleteFunc(mounts, func(m filesystem.Mount) bool {
		uses := st.has(m.Number) || slices.Contains(further, m.Number) || nodes[m.DeviceNode()] || s.servedAt(m)
		return m.Path == exceptPath || !uses
	}), err
}

// pods lists the mounts of the volume but for the one at the staging path.
func (s *Stack) pods(st *State) ([]filesystem.Mount, error) {
	if !st.atPath {
		return s.users(st, s.path)
	}
	return s.users(st, st.mount.Path, st.mount.Number)
}

// ownMountsAt lists what is mounted at a path, and refuses a mount that is known to be another volume's.
func (s *Stack) ownMountsAt(path string) ([]filesystem.Mount, error) {
	mounts, err := s.Filesystems.MountsAt(path)
	for _, m := range mounts {
		if err := s.checkOwner(path, m); err != nil {
			return nil, err
		}
	}
	return mounts, err
}

// checkOwner refuses a mount that is known to be another volume's. A device that has left sysfs has no
// owner; what is mounted from it may go.
func (s *Stack) checkOwner(path string, m filesystem.Mount) error {
	if m.Export() != "" && !s.servedAt(m) {
		return errorf(ErrConflict, "%s is a mount of %s, which is not volume %s", path, m.Source, s.ID)
	}
	mappings, err := s.luks.List()
	if err != nil {
		return err
	}
	for _, mapping := range mappings {
		if mapping.Number == m.Number && mapping.Owner != s.UID {
			return errorf(ErrConflict, "%s is a mount of the encrypted volume with UID %s, not of volume %s", path, mapping.Owner, s.ID)
		}
	}
	for _, prefix := range []string{queuePrefix, mirror.Prefix} {
		devices, err := s.Mapper.List(prefix)
		if err != nil {
			return err
		}
		for _, d := range devices {
			if d.Number == m.Number && !strings.HasPrefix(d.Name, prefix+s.UID+"-") {
				return errorf(ErrConflict, "%s is a mount of %s, which is not volume %s", path, d.Name, s.ID)
			}
		}
	}
	owner, found, err := s.Initiator.Owner(m.Number)
	if exported, _ := identity.VolumeNQNOf(owner); found && exported != s.NQN() {
		return errorf(ErrConflict, "%s is a mount of subsystem %s, volume %s is %s", path, owner, s.ID, s.NQN())
	}
	return err
}

// shows reports whether a mount is of the volume's present device, as filesystem or as device node.
func (s *Stack) shows(st *State, m filesystem.Mount) (bool, error) {
	node := m.DeviceNode()
	if node == "" {
		return s.servedAt(m) || st.Device.Is(m.Number), nil
	}
	loops, err := s.loopsOver(st.Device)
	return slices.ContainsFunc(loops, func(l loop.Device) bool { return l.Name() == node }) ||
		slices.ContainsFunc(st.blocks, func(b initiator.Block) bool { return b.Name == node && st.Device.Is(b.Number) }), err
}

// MarkMounts tells the host that the filesystems of all staged volumes need the network, wherever they are mounted.
func (h *Host) MarkMounts() {
	if h.NetworkMounts == nil {
		return
	}
	h.marking.Lock()
	defer h.marking.Unlock()
	records, _ := h.Records.List() // the monitor reports the unreadable ones
	staged := map[blockdev.Number]bool{}
	mounts, err := h.Filesystems.Mounts()
	if err == nil {
		paths := map[string]bool{}
		for _, r := range records {
			if !r.Block {
				paths[filesystem.Resolved(r.StagingPath)] = true
			}
		}
		for _, m := range mounts {
			staged[m.Number] = staged[m.Number] || paths[m.Path] && m.Export() == "" // the host knows that of NFS
		}
		err = h.NetworkMounts.Set(slices.DeleteFunc(mounts, func(m filesystem.Mount) bool { return !staged[m.Number] }))
	}
	if err != nil {
		h.Log.Error(err, "a shutdown may stop the network before it unmounts volumes")
	}
}
