package request

import (
	"fmt"
	"math"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// stageSecretName is the parameter by which a class names the Secret that kubelet passes to NodeStageVolume.
const stageSecretName = sidecarPrefix + "node-stage-secret-name"

func (p *parameters) setSecurity(values map[string]string) error {
	s := v1alpha1.Security{
		Authentication: v1alpha1.Authentication(values[ParameterAuthentication]),
		TLS:            values[ParameterTLS] == yes, Encrypted: values[ParameterEncrypted] == yes,
	}
	switch nfs, required := p.transport == v1alpha1.TransportNFS, s.Authentication == v1alpha1.AuthenticationRequired; {
	case s.TLS && p.transport != v1alpha1.TransportTCP:
		return invalidf("parameter %s \"true\": needs %s \"tcp\", not %q", ParameterTLS, ParameterTransport, p.transport)
	case s.TLS && s.Authentication != "" && !required:
		return invalidf("parameter %s \"true\": needs %s \"required\", not %q", ParameterTLS, ParameterAuthentication, s.Authentication)
	case s.TLS:
		s.Authentication = v1alpha1.AuthenticationRequired
	case nfs && required:
		return invalidf("parameter %s %q: NFS admits nodes by their address, and cannot authenticate them", ParameterAuthentication, s.Authentication)
	case nfs && s.Encrypted:
		return invalidf("parameter %s \"true\": needs a block volume; %s has ZFS encrypt a dataset", ParameterEncrypted, ParameterEncryptionSecret)
	case nfs:
		s.Authentication = ""
	}
	p.security = s
	return nil
}

// WithOverhead is the size of a volume of which its user has this many bytes; its error is ErrOutOfRange.
func WithOverhead(size int64, s v1alpha1.Security) (int64, error) {
	if size > math.MaxInt64-s.Overhead() {
		return 0, fmt.Errorf("%w: %d bytes leave no room for the header of an encrypted volume", ErrOutOfRange, size)
	}
	return size + s.Overhead(), nil
}
