package request

import (
	"cmp"
	"errors"
	"fmt"
	"unicode"
	"unicode/utf8"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
)

// maxName is the largest CreateVolumeRequest.name in bytes (CSI spec, "Size
// Limits").
const maxName = 128

// Defaults are what a request that does not say gets.
type Defaults struct {
	// Backend for a StorageClass without target-backend.
	Backend v1alpha1.TargetBackend
	// SPDKCoreMask is what the nodes' SPDK targets run with.
	SPDKCoreMask string
	// TopologyKey of the segment that holds the network domain.
	TopologyKey string
	// Namespace of the volumes that have one.
	Namespace string
}

// CreateVolume is a valid CreateVolumeRequest.
type CreateVolume struct {
	// Name is the request's, ObjectName that of the object it becomes.
	Name       string
	ObjectName string
	// RequestedBy is the claim, as "namespace/name", if the sidecar names it.
	RequestedBy string
	// Size in bytes, a multiple of capacity.Unit.
	Size int64
	// Padding is what Size has beyond the request, so that the filesystem and the header of LUKS fit.
	Padding int64
	// Kind of the object.
	Kind v1alpha1.VolumeKind
	// Backend and VolumeManager of an NVMePartition.
	Backend       v1alpha1.TargetBackend
	VolumeManager v1alpha1.VolumeManager
	// Thin is for SPDK and ZFS, RateLimits for SPDK.
	Thin       bool
	RateLimits v1alpha1.RateLimits
	IOLimits   v1alpha1.IOLimits
	// BlockSize in bytes and Compression of a Volume's zvol; zero leaves them to ZFS.
	BlockSize   int32
	Compression string
	OnPool      OnPool
	Transport   v1alpha1.Transport
	Security    v1alpha1.Security
	// Access has a filesystem exactly if a block device is mounted.
	Access Access
	// Shared is true for a filesystem on a block device that several nodes mount. Access is then that of its NFS server.
	Shared bool
	// Source is nil for a volume that begins empty.
	Source *Source
	// Topology is nil when any domain will do.
	Topology *v1alpha1.TopologyRequirement
	// Placement is that of the class, and Rules is what follows from it for the claim.
	Placement Placement
	Rules     v1alpha1.PlacementRules
	// Replication is zero for a volume without replicas.
	Replication Replication
	// Context is what the nodes are told.
	Context volumecontext.Context

	// filesystemOpen: the request names none, and Access has the default.
	filesystemOpen bool
	// inherited replaces that default. The fingerprint is of the request alone, without it.
	inherited  v1alpha1.FilesystemType
	mountFlags [][]string
}

// ParseCreateVolume validates the whole request; its errors are ErrInvalid or
// ErrOutOfRange, ErrNoSnapshot or ErrNoVolume.
func ParseCreateVolume(r *csi.CreateVolumeRequest, d Defaults) (CreateVolume, error) {
	if err := validateName(r.GetName()); err != nil {
		return CreateVolume{}, err
	}
	p, err := parseParameters(withMutableReplicas(r.GetParameters(), r.GetMutableParameters()), d)
	if err != nil {
		return CreateVolume{}, err
	}
	// They take precedence over the others (CSI spec, CreateVolumeRequest).
	if err := p.attributes.setMutable(p.backend.Class, p.transport, r.GetMutableParameters()); err != nil {
		return CreateVolume{}, err
	}
	access, err := parseCapabilities(r.GetVolumeCapabilities())
	if err != nil {
		return CreateVolume{}, err
	}
	shared := p.shares(access)
	open := access.Filesystem == "" && p.filesystem == ""
	if access, err = p.complete(access); err != nil {
		return CreateVolume{}, err
	}
	open = open && access.Filesystem != ""
	var flags [][]string
	for _, c := range r.GetVolumeCapabilities() {
		flags = append(flags, c.GetMount().GetMountFlags())
	}
	// Those of a copy wait for its source's filesystem.
	if !open || r.GetVolumeContentSource() == nil {
		if err := checkMountFlags(access.Filesystem, flags, shared); err != nil {
			return CreateVolume{}, err
		}
	}
	size, err := parseSize(r.GetCapacityRange())
	if err != nil {
		return CreateVolume{}, err
	}
	padding, err := paddingFor(access.Filesystem, size, r.GetCapacityRange().GetLimitBytes())
	if err != nil {
		return CreateVolume{}, err
	}
	whole, err := WithOverhead(size+padding, p.security)
	if err != nil {
		return CreateVolume{}, err
	}
	topology, err := parseTopology(r.GetAccessibilityRequirements(), d.TopologyKey)
	if err != nil {
		return CreateVolume{}, err
	}
	// A request that breaks a rule is told so, whether its source exists or not.
	if access.Mode == v1alpha1.ReadOnlyMany && r.GetVolumeContentSource() == nil {
		return CreateVolume{}, invalidf("access mode %s: a volume without volume_content_source is empty, and no node could ever write to this one", access.Mode)
	}
	source, err := parseSource(r.GetVolumeContentSource(), d.Namespace)
	if err != nil {
		return CreateVolume{}, err
	}
	return CreateVolume{
		Source: source, RequestedBy: requester(r.GetParameters(), "pvc"),
		Name: r.GetName(), ObjectName: identity.VolumeName(r.GetName()), Size: whole, Padding: whole - size, Security: p.security,
		Kind: p.backend.Kind, Backend: p.backend.Target, VolumeManager: p.backend.VolumeManager, BlockSize: p.blockSize, Transport: p.transport,
		OnPool: p.onPool, Thin: p.thin, RateLimits: p.attributes.RateLimits, IOLimits: p.attributes.IOLimits, Compression: p.attributes.Compression,
		Access: access, Topology: topology, Placement: p.placement, Rules: p.placement.Rules, Context: p.context, filesystemOpen: open, mountFlags: flags,
		Replication: p.replication, Shared: shared,
	}, nil
}

// Inherit gives a copy the filesystem of its source, which is empty if it was never formatted.
// It refuses a request that names another one; its errors are ErrInvalid.
func (c *CreateVolume) Inherit(source v1alpha1.FilesystemType) error {
	switch asked := c.Access.Filesystem; {
	case c.filesystemOpen:
		c.inherited = source
		return checkMountFlags(cmp.Or(source, asked), c.mountFlags, c.Shared)
	case source != "" && asked != "" && asked != source:
		return invalidf("the source has filesystem %s, asked for is %s", source, asked)
	}
	return nil
}

// PadTo makes a copy as large as its source, which the fingerprint does not notice.
func (c *CreateVolume) PadTo(size int64) {
	c.Size, c.Padding = max(size, c.Size), c.Padding+max(0, size-c.Size)
}

// checkMountFlags takes an empty filesystem for NFS.
func checkMountFlags(f v1alpha1.FilesystemType, all [][]string, shared bool) (err error) {
	for _, flags := range all {
		if shared {
			err = filesystem.CheckSharedOptions(filesystem.Type(f), flags)
		} else {
			_, err = filesystem.ParseMountOptions(cmp.Or(filesystem.Type(f), filesystem.NFS), flags)
		}
		if err != nil {
			return invalidf("mount_flags: %w", err)
		}
	}
	return nil
}

// shares reports whether a volume with this access needs an NFS server of its own.
func (p parameters) shares(a Access) bool {
	return p.transport != v1alpha1.TransportNFS && a.Type == v1alpha1.AccessMount && a.Mode == v1alpha1.ReadWriteMany
}

// complete joins what the parameters and the capabilities say about the use.
func (p parameters) complete(a Access) (Access, error) {
	if p.shares(a) {
		a.Mode = v1alpha1.ReadWriteOnce // only its server mounts the filesystem
	}
	nfs := p.transport == v1alpha1.TransportNFS
	a, err := a.Over(nfs)
	if err != nil || nfs {
		return a, err
	}
	wanted, err := parseFilesystem(p.filesystem)
	if err != nil {
		return Access{}, err
	}
	switch {
	case wanted == nfsFilesystem:
		return Access{}, errNFSOnBlock
	case p.replication.Replicas > 0 && a.Mode == v1alpha1.ReadOnlyMany:
		return Access{}, invalidf("access mode %s and parameter %s \"%d\": %s", a.Mode, ParameterReplicas, p.replication.Replicas, noManyReaders)
	case a.Mode == v1alpha1.ReadWriteMany && !p.allowMultiWriter:
		return Access{}, invalidf("access mode %s: several nodes may write a raw block volume only if parameter %s is \"true\"", a.Mode, ParameterAllowMultiWriter)
	case a.Mode == v1alpha1.ReadWriteMany && p.security.Encrypted:
		return Access{}, invalidf("access mode %s and parameter %s: only one node may write the header of an encrypted volume", a.Mode, ParameterEncrypted)
	case a.Type == v1alpha1.AccessBlock:
		return a, nil // the options of the class for filesystems do not apply
	case wanted != "" && a.Filesystem != "" && wanted != a.Filesystem:
		return Access{}, invalidf("parameter %s %q: volume_capabilities ask for %q", ParameterFilesystem, wanted, a.Filesystem)
	case a.Filesystem == "" && wanted != "":
		a.Filesystem = wanted
	case a.Filesystem == "":
		a.Filesystem = defaultFilesystem
	}
	if _, err := p.context.MkfsArguments(string(a.Filesystem)); err != nil {
		return Access{}, invalidf("parameter: %w", err)
	}
	return a, nil
}

func parseSize(r *csi.CapacityRange) (int64, error) {
	size, err := capacity.Resolve(r.GetRequiredBytes(), r.GetLimitBytes())
	switch {
	case errors.Is(err, capacity.ErrOutOfRange):
		return 0, errors.Join(ErrOutOfRange, err)
	case err != nil:
		return 0, invalidf("capacity_range: %w", err)
	}
	return size, nil
}

// minXFS is the smallest filesystem that mkfs.xfs makes, in bytes.
const minXFS = 300 << 20

func paddingFor(f v1alpha1.FilesystemType, size, limit int64) (int64, error) {
	switch {
	case f != v1alpha1.XFS || size >= minXFS:
		return 0, nil
	case limit > 0 && limit < minXFS:
		return 0, fmt.Errorf("%w: limit_bytes %d: xfs needs at least %d bytes (300 MiB)", ErrOutOfRange, limit, minXFS)
	}
	return minXFS - size, nil
}

func validateName(name string) error {
	switch {
	case name == "":
		return invalidf("name is missing")
	case len(name) > maxName:
		return invalidf("name %s: at most %d bytes", shown(name), maxName)
	case !utf8.ValidString(name):
		return invalidf("name %s is not UTF-8", shown(name))
	}
	for _, r := range name {
		if unicode.IsControl(r) {
			return invalidf("name %s has control characters", shown(name))
		}
	}
	return nil
}

// Fingerprint is equal for a request and its retries and differs for another
// volume of the same name. Where the volume must be reachable from is not part
// of it: the domains of a cluster may change between retries, and whether the
// volume that exists suits them is a question to where it is. What only some kinds
// of volumes have is left out of those of the others.
func (c CreateVolume) Fingerprint() (string, error) {
	return handle.Fingerprint(struct {
		Size          int64                   `json:"size"`
		Backend       v1alpha1.TargetBackend  `json:"backend"`
		VolumeManager v1alpha1.VolumeManager  `json:"volumeManager"`
		Transport     v1alpha1.Transport      `json:"transport"`
		AccessType    v1alpha1.AccessType     `json:"accessType"`
		AccessMode    v1alpha1.AccessMode     `json:"accessMode"`
		Filesystem    v1alpha1.FilesystemType `json:"filesystem,omitempty"`
		BlockSize     int32                   `json:"blockSize,omitempty"`
		Compression   string                  `json:"compression,omitempty"`
		OnPool        OnPool                  `json:"onPool,omitzero"`
		Thin          bool                    `json:"thin,omitempty"`
		RateLimits    v1alpha1.RateLimits     `json:"rateLimits,omitzero"`
		IOLimits      v1alpha1.IOLimits       `json:"ioLimits,omitzero"`
		Source        string                  `json:"source,omitempty"`
		Context       map[string]string       `json:"context,omitempty"`
		Security      v1alpha1.Security       `json:"security,omitzero"`
		Placement     Placement               `json:"placement,omitzero"`
		Replication   Replication             `json:"replication,omitzero"`
		Shared        bool                    `json:"shared,omitempty"`
	}{
		Size: c.Size - c.Padding, Backend: c.Backend, VolumeManager: c.VolumeManager, Transport: c.Transport,
		AccessType: c.Access.Type, AccessMode: c.Access.Mode, Filesystem: c.Access.Filesystem,
		BlockSize: c.BlockSize, Compression: c.Compression, OnPool: c.OnPool,
		Thin: c.Thin, RateLimits: c.RateLimits, Source: c.sourceID(), Context: c.Context.Encode(), Security: c.Security, Placement: c.Placement,
		Replication: c.Replication, IOLimits: c.IOLimits, Shared: c.Shared,
	})
}

func (c CreateVolume) sourceID() string {
	if c.Source == nil {
		return ""
	}
	return c.Source.Handle.String()
}
