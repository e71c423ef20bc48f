package request

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request/parameter"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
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
	ParameterReadIOPS         = "r-ios-per-sec"
	ParameterWriteIOPS        = "w-ios-per-sec"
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
	ParameterAuthentication   = "authentication"
	ParameterTLS              = "tls"
	ParameterEncrypted        = "encrypted"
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
	backend          backend.Backend
	blockSize        int32
	onPool           OnPool
	attributes       Attributes
	thin             bool
	transport        v1alpha1.Transport
	filesystem       string
	allowMultiWriter bool
	security         v1alpha1.Security
	placement        Placement
	replication      Replication
	context          volumecontext.Context
}

// deciding are the parameters without whose value the others cannot be judged.
var deciding = []string{ParameterTargetBackend, ParameterVolumeManager, ParameterTransport, ParameterType, ParameterReplicas}

// parseParameters names all faults in its error.
func parseParameters(typed map[string]string, d Defaults) (parameters, error) {
	values, misspelt := canonical("parameter", typed)
	for key := range typed {
		if p, _ := parameter.Find(key); slices.Contains(deciding, p.Name) && values[p.Name] == "" {
			return parameters{}, misspelt
		}
	}
	p := parameters{
		filesystem:       values[ParameterFilesystem],
		allowMultiWriter: values[ParameterAllowMultiWriter] == yes,
		thin:             values[ParameterThin] == yes,
	}
	if values[ParameterTLS] != yes {
		delete(values, ParameterTLS) // every backend can do without
	}
	faults := []error{misspelt, p.setBackend(values, d)}
	if p.backend.Name == "" {
		return parameters{}, allFaults(faults...)
	}
	faults = append(faults, p.setTransport(values), p.setSecurity(values), checkCoreMask(values, d))
	if p.backend.Kind == v1alpha1.KindVolume {
		faults = append(faults, p.setPool(values))
	}
	var err error
	p.placement, err = parsePlacement(values)
	faults = append(faults, err, p.attributes.set("parameter", p.backend.Class, p.transport, values), p.setContext(values), p.setReplication(values))
	if errors.Join(faults...) == nil {
		return p, nil
	}
	// The filesystem and its options are otherwise checked with the claim.
	_, err = p.complete(Access{Type: v1alpha1.AccessMount, Mode: v1alpha1.ReadWriteOnce})
	if p.filesystem == "" {
		err = nil // the sidecar may have taken it out of the parameters
	}
	return parameters{}, allFaults(append(faults, err)...)
}

// setContext reads the parameters for nodes, first one by one and then together.
func (p *parameters) setContext(values map[string]string) (faults error) {
	valid := map[string]string{}
	for _, key := range volumecontext.Keys() {
		if value, given := values[key]; given {
			if _, err := volumecontext.Decode(map[string]string{key: value}); err != nil {
				faults = errors.Join(faults, invalidf("parameters: %w", err))
			} else {
				valid[key] = value
			}
		}
	}
	var err error
	if p.context, err = volumecontext.Decode(valid); err != nil {
		return errors.Join(faults, invalidf("parameters: %w", err))
	}
	return faults
}

// impliedBackend is the only backend that a class can mean, or empty.
func impliedBackend(values map[string]string) string {
	switch {
	case values[ParameterPool] != "", values[ParameterType] != "", values[ParameterTransport] == transportNFS:
		return backendZFS
	case values[ParameterSPDKCoreMask] != "", values[ParameterVolumeManager] == managerLvol:
		return backendSPDK
	case backend.For(v1alpha1.KindNVMePartition, "", v1alpha1.VolumeManager(values[ParameterVolumeManager])).VolumeGroup:
		return string(v1alpha1.BackendKernel)
	}
	return ""
}

// setBackend refuses parameters of another backend, and takes them out of the values. Whether a node serves the backend,
// placement tells.
func (p *parameters) setBackend(values map[string]string, d Defaults) (faults error) {
	class := cmp.Or(values[ParameterTargetBackend], impliedBackend(values), string(d.Backend))
	for _, row := range parameter.All() {
		if _, given := values[row.Name]; given && !row.Serves(class) {
			faults = errors.Join(faults, invalidf("parameter %s: belongs to %s %s, not %q%s", row.Name, ParameterTargetBackend, parameter.Either(row.Backends), class, separateLimits(row.Name)))
			delete(values, row.Name)
		}
	}
	manager := v1alpha1.VolumeManager(values[ParameterVolumeManager])
	if manager == managerLvol && class == backendSPDK {
		manager = "" // objects say "partition" for logical volumes of SPDK too
	}
	if p.backend = backend.ForClass(class, manager); p.backend.Name != "" {
		return faults
	}
	needed := classesWhere(func(b backend.Backend) bool { return b.VolumeManager == manager || string(b.Name) == string(manager) })
	return errors.Join(faults, invalidf("parameter %s %q: needs %s %s, not %q", ParameterVolumeManager, manager, ParameterTargetBackend, needed, class))
}

// Selector spells the parameter by which a class selects the backend, for a message.
func Selector(b backend.Backend) string {
	if b.VolumeGroup {
		return fmt.Sprintf("%s %q", ParameterVolumeManager, b.VolumeManager)
	}
	return fmt.Sprintf("%s %q", ParameterTargetBackend, b.Class)
}

// withSnapshots lists the selectors of the backends that have snapshots.
func withSnapshots() string {
	var selectors []string
	for _, b := range backend.All() {
		if b.Snapshots {
			selectors = append(selectors, Selector(b))
		}
	}
	return strings.Join(selectors, ", ")
}

// classesWhere lists the values of target-backend that have such a backend, for a message.
func classesWhere(has func(backend.Backend) bool) string {
	var classes []string
	for _, b := range backend.All() {
		if has(b) && !slices.Contains(classes, b.Class) {
			classes = append(classes, b.Class)
		}
	}
	return parameter.Either(classes)
}

func (p *parameters) setTransport(values map[string]string) error {
	volumeType := v1alpha1.VolumeType(values[ParameterType])
	switch named := values[ParameterTransport]; {
	case named != "":
		p.transport = v1alpha1.Transport(named)
	case volumeType == v1alpha1.VolumeFilesystem:
		p.transport = v1alpha1.TransportNFS
	case values[ParameterTLS] == yes:
		p.transport = v1alpha1.TransportTCP
	case p.backend.Kind == v1alpha1.KindVolume && values[ParameterTargetBackend] == "":
		// Such classes come from drivers for ZFS, whose default is TCP.
		p.transport = v1alpha1.TransportTCP
	default:
		p.transport = v1alpha1.TransportRDMA
	}
	switch nfs := p.transport == v1alpha1.TransportNFS; {
	case nfs && p.backend.Kind != v1alpha1.KindVolume:
		return invalidf("parameter %s %q: needs %s %q, not %q", ParameterTransport, p.transport, ParameterTargetBackend, backendZFS, p.backend.Class)
	case volumeType != "" && nfs != (volumeType == v1alpha1.VolumeFilesystem):
		return invalidf("parameter %s %q and %s %q: a filesystem is served over NFS, a block volume over NVMe-oF", ParameterType, volumeType, ParameterTransport, p.transport)
	}
	return nil
}

// checkCoreMask accepts only the mask that the target has.
func checkCoreMask(values map[string]string, d Defaults) error {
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
