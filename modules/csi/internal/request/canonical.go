package request

import (
	"fmt"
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
// included, sees one spelling. in says where the values came from. With an error it returns the values that are valid.
func canonical(in string, values map[string]string) (map[string]string, error) {
	if err := checkSizes(in, values); err != nil {
		return nil, err
	}
	out, typedAs := map[string]string{}, map[string]string{}
	var faults []error
	var strange []string
	for _, key := range slices.Sorted(maps.Keys(values)) {
		p, known := parameter.Find(key)
		value, err := p.Canonical(values[key])
		switch other, twice := typedAs[p.Name]; {
		case slices.Contains(sidecarKeys, key):
		case !known:
			strange = append(strange, key)
		case err != nil:
			faults = append(faults, invalidf("%s %s %s: %w", in, strings.TrimSpace(key), shown(values[key]), err))
		case twice && out[p.Name] != value:
			// Without the values: that of encryption-secret may be a key.
			faults = append(faults, invalidf("%s %s and %s are both %s, and their values differ", in, shown(other), shown(key), p.Name))
		default:
			out[p.Name], typedAs[p.Name] = value, key
		}
	}
	return out, allFaults(append(faults, unknown(strange)...)...)
}

// unknown names the keys and never their values, which may be secrets. Keys with the same advice share it.
func unknown(keys []string) (faults []error) {
	const most = 32
	byAdvice := map[string][]string{}
	for _, key := range keys[:min(len(keys), most)] {
		advice := adviceFor(key)
		byAdvice[advice] = append(byAdvice[advice], shown(key))
	}
	for _, advice := range slices.Sorted(maps.Keys(byAdvice)) {
		faults = append(faults, invalidf("unknown parameter %s: %s", strings.Join(byAdvice[advice], ", "), advice))
	}
	if len(keys) > most {
		faults = append(faults, invalidf("%d more parameters are unknown", len(keys)-most))
	}
	return faults
}

func adviceFor(key string) string {
	if advice := parameter.Equivalent(key); advice != "" {
		return advice
	}
	if near := nearest(key, ParameterKeys()); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return "want one of " + strings.Join(ParameterKeys(), ", ")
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
