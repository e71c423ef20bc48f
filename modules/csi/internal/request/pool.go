package request

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/volumecontext"
)

// OnPool is what only volumes of a pool have.
type OnPool struct {
	// Name of the pool; empty means any.
	Name       string               `json:"name,omitempty"`
	Encryption *v1alpha1.Encryption `json:"encryption,omitempty"`
	// NFSExport is nil for a zvol.
	NFSExport *v1alpha1.NFSExport `json:"nfsExport,omitempty"`
}

var poolName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_.:-]{0,127}$`)

// maxCIDRs is the limit of the API.
const maxCIDRs = 64

// setPool reads how the zvol or dataset is made.
func (p *parameters) setPool(values map[string]string) error {
	if v, given := values[ParameterVolumeManager]; given {
		return invalidf("parameter %s %s: belongs to %s %q, not %q", ParameterVolumeManager, shown(v), ParameterTargetBackend, v1alpha1.BackendKernel, backendZFS)
	}
	if v, given := values[ParameterPool]; given && !poolName.MatchString(v) {
		return invalidf("parameter %s %s: want the name of a pool, matching %s", ParameterPool, shown(v), poolName)
	}
	p.onPool.Name = values[ParameterPool]
	if v, given := values[ParameterEncryptionSecret]; given {
		// Without the value: it may be the key itself.
		if len(validation.IsDNS1123Subdomain(v)) > 0 {
			return invalidf("parameter %s: want the name of a Secret, a DNS subdomain", ParameterEncryptionSecret)
		}
		p.onPool.Encryption = &v1alpha1.Encryption{SecretName: v}
	}
	if p.transport == v1alpha1.TransportNFS {
		return p.setDataset(values)
	}
	return p.setZvol(values)
}

func (p *parameters) setDataset(values map[string]string) error {
	for _, key := range append(volumecontext.Keys(), ParameterBlockSize, ParameterAllowMultiWriter) {
		if v, given := values[key]; given {
			return invalidf("parameter %s %s: belongs to block devices, and %s is %q", key, shown(v), ParameterTransport, transportNFS)
		}
	}
	squash, err := parseBool(values, ParameterNFSRootSquash, true)
	if err != nil {
		return err
	}
	e := &v1alpha1.NFSExport{CIDRs: []string{"0.0.0.0/0", "::/0"}, AccessMode: v1alpha1.NFSReadWrite, RootSquash: &squash}
	if v, given := values[ParameterNFSAccessMode]; given {
		if e.AccessMode = v1alpha1.NFSAccessMode(v); e.AccessMode != v1alpha1.NFSReadWrite && e.AccessMode != v1alpha1.NFSReadOnly {
			return invalidf("parameter %s %s: want %q or %q", ParameterNFSAccessMode, shown(v), v1alpha1.NFSReadWrite, v1alpha1.NFSReadOnly)
		}
	}
	if v, given := values[ParameterNFSCIDRs]; given {
		e.CIDRs, err = parseCIDRs(v)
	}
	p.onPool.NFSExport = e
	return err
}

func parseCIDRs(list string) ([]string, error) {
	var out []string
	for text := range strings.SplitSeq(list, ",") {
		network, err := netip.ParsePrefix(strings.TrimSpace(text))
		if err != nil || network != network.Masked() || network.Addr().Is4In6() || len(out) == maxCIDRs {
			return nil, invalidf("parameter %s has %s: want up to %d networks such as 10.0.0.0/24 or fd00::/64", ParameterNFSCIDRs, shown(text), maxCIDRs)
		}
		out = append(out, network.String())
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}
