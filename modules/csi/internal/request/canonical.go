package request

import (
	"maps"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/request/parameter"
)

// sidecarKeys are added by external-provisioner --extra-create-metadata. They
// change nothing about the volume.
var sidecarKeys = []string{
	"csi.storage.k8s.io/pvc/name",
	"csi.storage.k8s.io/pvc/namespace",
	"csi.storage.k8s.io/pv/name",
}

// ParameterKeys lists the canonical name of every parameter that a StorageClass may have.
func ParameterKeys() []string {
	return parameter.Names(func(parameter.Parameter) bool { return true })
}

// canonical respells keys and values, so that everything after it, the fingerprint
// included, sees one spelling. in says where the values came from.
func canonical(in string, values map[string]string) (map[string]string, error) {
	if err := checkSizes(in, values); err != nil {
		return nil, err
	}
	out, typedAs := map[string]string{}, map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if slices.Contains(sidecarKeys, key) {
			continue
		}
		p, known := parameter.Find(key)
		if !known {
			return nil, unknown(key)
		}
		value, err := p.Canonical(values[key])
		if err != nil {
			return nil, invalidf("%s %s %s: %w", in, strings.TrimSpace(key), shown(values[key]), err)
		}
		if other, twice := typedAs[p.Name]; twice && out[p.Name] != value {
			// Without the values: that of encryption-secret may be a key.
			return nil, invalidf("%s %s and %s are both %s, and their values differ", in, shown(other), shown(key), p.Name)
		}
		out[p.Name], typedAs[p.Name] = value, key
	}
	return out, nil
}

// unknown names the key and never its value, which may be a secret.
func unknown(key string) error {
	known := ParameterKeys()
	if near := nearest(key, known); near != "" {
		return invalidf("unknown parameter %s: did you mean %q?", shown(key), near)
	}
	return invalidf("unknown parameter %s: want one of %s", shown(key), strings.Join(known, ", "))
}

// Limits of parameters, far above those of any class that works. Kubernetes has the first.
const (
	maxParameters = 512
	maxKey        = 256
	maxValue      = 8 << 10
)

// checkSizes comes before any work that grows with them, such as the search for a similar key.
func checkSizes(in string, values map[string]string) error {
	if len(values) > maxParameters {
		return invalidf("%d %ss: at most %d", len(values), in, maxParameters)
	}
	for key, value := range values {
		if len(key) > maxKey || len(value) > maxValue {
			return invalidf("%s %s has a key of %d bytes and a value of %d: at most %d and %d", in, shown(key), len(key), len(value), maxKey, maxValue)
		}
	}
	return nil
}
