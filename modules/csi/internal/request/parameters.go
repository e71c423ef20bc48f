package request

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/parameter"
	"github.com/distort-io/distort/modules/csi/internal/volumecontext"
)

// Canonical names of StorageClass parameters; package parameter declares what they mean.
// Those that nodes read are in package volumecontext.
const (
	ParameterTargetBackend    = "target-backend"
	ParameterVolumeManager    = "volume-manager"
	ParameterTransport        = "transport"
	ParameterSPDKCoreMask     = "spdk-core-mask"
	ParameterThin             = "thin-provision"
	ParameterReadWriteIOPS    = "rw-ios-per-sec"
	ParameterReadWriteMiBps   = "rw-mbytes-per-sec"
	ParameterReadMiBps        = "r-mbytes-per-sec"
	ParameterWriteMiBps       = "w-mbytes-per-sec"
	ParameterFilesystem       = "csi.storage.k8s.io/fstype"
	ParameterPool             = "pool"
	ParameterType             = "type"
	ParameterBlockSize        = "blocksize"
	ParameterRecordSize       = "recordsize"
	ParameterEncryptionSecret = "encryption-secret"
	ParameterCompression      = "compression"
	ParameterNFSCIDRs         = "nfs-export-cidrs"
	ParameterNFSAccessMode    = "nfs-access-mode"
	ParameterNFSRootSquash    = "nfs-root-squash"
	ParameterAllowMultiWriter = "allow-multi-writer"
)

const (
	backendSPDK  = string(v1alpha1.BackendSPDK)
	backendZFS   = "zfs"
	managerLvol  = "lvol"
	transportNFS = string(v1alpha1.TransportNFS)
	yes          = "true"
)

// parameters are the parameters of a StorageClass as values.
type parameters struct {
	// kind of the volumes, and what exports them.
	kind             v1alpha1.VolumeKind
	backend          v1alpha1.TargetBackend
	volumeManager    v1alpha1.VolumeManager
	blockSize        int32
	onPool           OnPool
	attributes       v1alpha1.Attributes
	thin             bool
	transport        v1alpha1.Transport
	filesystem       string
	allowMultiWriter bool
	context          volumecontext.Context
}

func parseParameters(typed map[string]string, d Defaults) (parameters, error) {
	values, err := canonical("parameter", typed)
	if err != nil {
		return parameters{}, err
	}
	p := parameters{
		filesystem:       values[ParameterFilesystem],
		allowMultiWriter: values[ParameterAllowMultiWriter] == yes,
		thin:             values[ParameterThin] == yes,
	}
	if err := p.setBackend(values, d); err != nil {
		return parameters{}, err
	}
	if err := p.setTransport(values); err != nil {
		return parameters{}, err
	}
	if p.kind == v1alpha1.KindVolume {
		err = p.setPool(values)
	} else {
		err = p.setDrive(values, d)
	}
	if err != nil {
		return parameters{}, err
	}
	if err := setAttributes(&p.attributes, "parameter", values); err != nil {
		return parameters{}, err
	}
	maps.DeleteFunc(values, func(key, _ string) bool { return !slices.Contains(volumecontext.Keys(), key) })
	if p.context, err = volumecontext.Decode(values); err != nil {
		return parameters{}, invalidf("parameters: %w", err)
	}
	return p, nil
}

// backendName is the value of target-backend.
func (p *parameters) backendName() string { return BackendName(p.kind, p.backend) }

// impliedBackend is the only backend that a class can mean, or empty.
func impliedBackend(values map[string]string) string {
	switch {
	case values[ParameterPool] != "", values[ParameterType] != "", values[ParameterTransport] == transportNFS:
		return backendZFS
	case values[ParameterSPDKCoreMask] != "", values[ParameterVolumeManager] == managerLvol:
		return backendSPDK
	}
	return ""
}

// setBackend refuses parameters of another backend. Whether a node serves the backend,
// placement tells.
func (p *parameters) setBackend(values map[string]string, d Defaults) error {
	backend := cmp.Or(values[ParameterTargetBackend], impliedBackend(values), string(d.Backend))
	p.kind, p.backend = v1alpha1.KindNVMePartition, v1alpha1.TargetBackend(backend)
	if backend == backendZFS {
		// Zvols are exported by the kernel.
		p.kind, p.backend = v1alpha1.KindVolume, v1alpha1.BackendKernel
	}
	for _, row := range parameter.All() {
		if _, given := values[row.Name]; given && !row.Serves(backend) {
			return invalidf("parameter %s: belongs to %s %s, not %q", row.Name, ParameterTargetBackend, parameter.Either(row.Backends), backend)
		}
	}
	return nil
}

func (p *parameters) setTransport(values map[string]string) error {
	volumeType := v1alpha1.VolumeType(values[ParameterType])
	switch named := values[ParameterTransport]; {
	case named != "":
		p.transport = v1alpha1.Transport(named)
	case volumeType == v1alpha1.VolumeFilesystem:
		p.transport = v1alpha1.TransportNFS
	case p.kind == v1alpha1.KindVolume && values[ParameterTargetBackend] == "":
		// Such classes come from drivers for ZFS, whose default is TCP.
		p.transport = v1alpha1.TransportTCP
	default:
		p.transport = v1alpha1.TransportRDMA
	}
	switch nfs := p.transport == v1alpha1.TransportNFS; {
	case nfs && p.kind != v1alpha1.KindVolume:
		return invalidf("parameter %s %q: needs %s %q, not %q", ParameterTransport, p.transport, ParameterTargetBackend, backendZFS, p.backend)
	case volumeType != "" && nfs != (volumeType == v1alpha1.VolumeFilesystem):
		return invalidf("parameter %s %q and %s %q: a filesystem is served over NFS, a block volume over NVMe-oF", ParameterType, volumeType, ParameterTransport, p.transport)
	}
	return nil
}

// setDrive reads how a volume of a drive is made.
func (p *parameters) setDrive(values map[string]string, d Defaults) error {
	// The API has this one value for partitions and logical volumes.
	p.volumeManager = v1alpha1.VolumeManagerPartition
	if values[ParameterVolumeManager] == managerLvol && p.backend != v1alpha1.BackendSPDK {
		return invalidf("parameter %s %q: needs %s %q, not %q", ParameterVolumeManager, managerLvol, ParameterTargetBackend, backendSPDK, p.backend)
	}
	if mask, given := values[ParameterSPDKCoreMask]; given && !sameMask(mask, d.SPDKCoreMask) {
		return invalidf("parameter %s %s: there is one target for each node, and its mask is %q (the chart's spdk.coreMask)", ParameterSPDKCoreMask, shown(mask), d.SPDKCoreMask)
	}
	return nil
}

// sameMask compares hexadecimal masks, with or without 0x.
func sameMask(a, b string) bool {
	var x, y big.Int
	_, okA := x.SetString(strings.TrimPrefix(a, "0x"), 16)
	_, okB := y.SetString(strings.TrimPrefix(b, "0x"), 16)
	return okA && okB && x.Cmp(&y) == 0
}
