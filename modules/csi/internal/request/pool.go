package request

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
)

// OnPool is what only volumes of a pool have.
type OnPool struct {
	// Name of the pool; empty means any.
	Name       string               `json:"name,omitempty"`
	Encryption *v1alpha1.Encryption `json:"encryption,omitempty"`
	// RecordSize of a dataset in bytes; 0 leaves it to the pool.
	RecordSize int32 `json:"recordSize,omitempty"`
	// NFSExport is nil for a zvol.
	NFSExport *v1alpha1.NFSExport `json:"nfsExport,omitempty"`
}

var poolName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_.:-]{0,127}$`)

// maxCIDRs is the limit of the API.
const maxCIDRs = 64

// setPool reads how the zvol or dataset is made.
func (p *parameters) setPool(values map[string]string) error {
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
	e := &v1alpha1.NFSExport{
		CIDRs:      []string{"0.0.0.0/0", "::/0"},
		AccessMode: cmp.Or(v1alpha1.NFSAccessMode(values[ParameterNFSAccessMode]), v1alpha1.NFSReadWrite),
		RootSquash: new(cmp.Or(values[ParameterNFSRootSquash], yes) == yes),
	}
	var err error
	if p.onPool.RecordSize, err = powerOfTwo(values, ParameterRecordSize, maxRecordSize); err != nil {
		return err
	}
	if v, given := values[ParameterNFSCIDRs]; given {
		e.CIDRs, err = parseCIDRs(v)
	}
	p.onPool.NFSExport = e
	return err
}

func parseCIDRs(list string) ([]string, error) {
	var out []string
	texts := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	if len(texts) == 0 {
		texts = []string{list}
	}
	for _, text := range texts {
		network, err := netip.ParsePrefix(text)
		if address, notOne := netip.ParseAddr(text); notOne == nil {
			network, err = address.Prefix(address.BitLen())
		}
		if err != nil || network != network.Masked() || network.Addr().Is4In6() || len(out) == maxCIDRs {
			return nil, invalidf("parameter %s has %s: want up to %d networks such as 10.0.0.0/24 or fd00::/64", ParameterNFSCIDRs, shown(text), maxCIDRs)
		}
		out = append(out, network.String())
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}
