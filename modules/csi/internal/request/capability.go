package request

import (
	"slices"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// defaultFilesystem is made when neither StorageClass nor capability names one.
const defaultFilesystem = v1alpha1.Ext4

// nfsFilesystem is what classes for NFS often name as their filesystem. Over removes it.
const nfsFilesystem v1alpha1.FilesystemType = "nfs"

var errNFSOnBlock = invalidf("filesystem %q: needs %s %q", nfsFilesystem, ParameterTransport, transportNFS)

// Access is how a volume is to be used.
type Access struct {
	Type v1alpha1.AccessType
	Mode v1alpha1.AccessMode
	// Filesystem is empty where the request leaves it open, and for block.
	Filesystem v1alpha1.FilesystemType
}

// modes are the access modes that can be served at all.
var modes = map[csi.VolumeCapability_AccessMode_Mode]v1alpha1.AccessMode{
	csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER:        v1alpha1.ReadWriteOnce,
	csi.VolumeCapability_AccessMode_SINGLE_NODE_MULTI_WRITER:  v1alpha1.ReadWriteOnce,
	csi.VolumeCapability_AccessMode_SINGLE_NODE_SINGLE_WRITER: v1alpha1.ReadWriteOncePod,
	csi.VolumeCapability_AccessMode_MULTI_NODE_READER_ONLY:    v1alpha1.ReadOnlyMany,
	csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER:   v1alpha1.ReadWriteMany,
}

// SingleNode reports whether at most one node may have the volume at a time.
func SingleNode(m v1alpha1.AccessMode) bool {
	return m == v1alpha1.ReadWriteOnce || m == v1alpha1.ReadWriteOncePod
}

// ParseCapability reads one capability.
func ParseCapability(c *csi.VolumeCapability) (Access, error) {
	if c == nil {
		return Access{}, invalidf("volume_capability is missing")
	}
	mode := c.GetAccessMode().GetMode()
	a := Access{Mode: modes[mode]}
	if a.Mode == "" {
		return Access{}, invalidf("access mode %s: not served", mode)
	}
	switch {
	case c.GetBlock() != nil:
		a.Type = v1alpha1.AccessBlock
		return a, nil
	case c.GetMount() == nil:
		return Access{}, invalidf("volume_capability has neither access type mount nor block")
	}
	a.Type = v1alpha1.AccessMount
	var err error
	a.Filesystem, err = parseFilesystem(c.GetMount().GetFsType())
	return a, err
}

// Over is the access to a volume that is a dataset over NFS, or is none; its errors are
// ErrInvalid. A dataset has no use for the filesystem, which sidecars name by default.
func (a Access) Over(nfs bool) (Access, error) {
	switch {
	case nfs && a.Type == v1alpha1.AccessBlock:
		return Access{}, invalidf("access type block: a volume of %s %q is a filesystem", ParameterTransport, transportNFS)
	case nfs:
		a.Filesystem = ""
	case a.Filesystem == nfsFilesystem:
		return Access{}, errNFSOnBlock
	case a.Type == v1alpha1.AccessMount && a.Mode == v1alpha1.ReadWriteMany:
		return Access{}, invalidf("access mode %s with access type mount: the filesystem has one writer, since the volume was not created as a shared one",
			csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER)
	}
	return a, nil
}

// ofServer is how the NFS server of a shared volume uses it, when its clients ask for this access.
func (a Access) ofServer() (Access, error) {
	if a.Type != v1alpha1.AccessMount {
		return Access{}, invalidf("access type %s: a shared volume is a filesystem", a.Type)
	}
	a.Mode = v1alpha1.ReadWriteOnce
	return a, nil
}

// parseAccessTo reads a capability as the access to the object of the volume with this ID.
func parseAccessTo(id string, all ...*csi.VolumeCapability) (Access, error) {
	a, err := parseCapabilities(all)
	if err != nil || !IsShared(id) {
		return a, err
	}
	return a.ofServer()
}

// parseCapabilities reads what a volume must be able to do: one access type, one filesystem,
// and the widest of the access modes.
func parseCapabilities(all []*csi.VolumeCapability) (Access, error) {
	if len(all) == 0 {
		return Access{}, invalidf("volume_capabilities are missing")
	}
	var sum Access
	var asked []v1alpha1.AccessMode
	for i, c := range all {
		a, err := ParseCapability(c)
		if err != nil {
			return Access{}, err
		}
		asked = append(asked, a.Mode)
		switch {
		case i == 0:
			sum = a
			continue
		case a.Type != sum.Type:
			return Access{}, invalidf("volume_capabilities ask for access types %s and %s: a volume has one", sum.Type, a.Type)
		case sum.Filesystem != "" && a.Filesystem != "" && a.Filesystem != sum.Filesystem:
			return Access{}, invalidf("volume_capabilities ask for filesystems %s and %s: a volume has one", sum.Filesystem, a.Filesystem)
		}
		if sum.Filesystem == "" {
			sum.Filesystem = a.Filesystem
		}
	}
	var err error
	sum.Mode, err = widest(asked)
	return sum, err
}

// widest is the access mode that serves all of them. Kubernetes attaches by all modes of a
// PersistentVolume, but kubelet mounts by the first.
func widest(asked []v1alpha1.AccessMode) (v1alpha1.AccessMode, error) {
	many, readers := slices.Contains(asked, v1alpha1.ReadWriteMany), slices.Contains(asked, v1alpha1.ReadOnlyMany)
	switch {
	case many && asked[0] == v1alpha1.ReadOnlyMany:
		return "", invalidf("access modes %v: kubelet mounts by the first, so no pod could write; list %s first", asked, v1alpha1.ReadWriteMany)
	case many:
		return v1alpha1.ReadWriteMany, nil
	case readers && slices.ContainsFunc(asked, SingleNode):
		return "", invalidf("access modes %v: Kubernetes cannot attach a volume that has a single writer and %s; choose one", asked, v1alpha1.ReadOnlyMany)
	case slices.Contains(asked, v1alpha1.ReadWriteOnce):
		return v1alpha1.ReadWriteOnce, nil
	}
	return asked[0], nil
}

func parseFilesystem(name string) (v1alpha1.FilesystemType, error) {
	switch f := v1alpha1.FilesystemType(strings.ToLower(strings.TrimSpace(name))); f {
	case "", v1alpha1.Ext4, v1alpha1.XFS:
		return f, nil
	case nfsFilesystem, "nfs4":
		return nfsFilesystem, nil
	default:
		return "", invalidf("filesystem %s: want %q or %q", shown(name), v1alpha1.Ext4, v1alpha1.XFS)
	}
}

// Suits reports why a volume that was made for one way of use cannot be used in
// another; its errors are ErrInvalid.
func (a Access) Suits(volume v1alpha1.Slice) error {
	made := Access{Type: volume.GetAccessType(), Mode: volume.GetAccessMode(), Filesystem: volume.GetFilesystem()}
	switch a, err := a.Over(volume.GetTransport() == v1alpha1.TransportNFS); {
	case err != nil:
		return err
	case a.Adopts(volume):
	case a.Type != made.Type:
		return invalidf("access type %s: the volume was created for %s", a.Type, made.Type)
	case a.Filesystem != "" && a.Filesystem != made.Filesystem:
		return invalidf("filesystem %s: the volume was created for %s", a.Filesystem, made.Filesystem)
	case SingleNode(a.Mode) != SingleNode(made.Mode), !SingleNode(a.Mode) && a.Mode != made.Mode:
		return invalidf("access mode %s: the volume was created for %s", a.Mode, made.Mode)
	}
	return nil
}

// Adopts reports whether one node mounts a volume that was created raw. Backup tools restore a filesystem so.
func (a Access) Adopts(volume v1alpha1.Slice) bool {
	return a.Type == v1alpha1.AccessMount && volume.GetAccessType() == v1alpha1.AccessBlock && SingleNode(a.Mode) && SingleNode(volume.GetAccessMode())
}
