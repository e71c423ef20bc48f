package request

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request/parameter"
)

// mutable are the parameters that can change.
var mutable = parameter.Names(func(p parameter.Parameter) bool { return p.Mutable })

// Modify is a ControllerModifyVolumeRequest. Which parameters are valid depends on the
// volume; see Attributes.
type Modify struct {
	Volume     handle.Handle
	parameters map[string]string
}

// ParseModify validates the request; its errors are ErrInvalid or ErrNoVolume.
func ParseModify(r *csi.ControllerModifyVolumeRequest, namespace string) (Modify, error) {
	volume, err := ParseVolumeID(r.GetVolumeId(), namespace)
	if err != nil {
		return Modify{}, err
	}
	if len(r.GetMutableParameters()) == 0 {
		return Modify{}, invalidf("mutable_parameters are missing")
	}
	return Modify{volume, r.GetMutableParameters()}, nil
}

// Attributes are those that the volume shall have: what the request does not name stays
// (CSI spec, ControllerModifyVolumeRequest). The error is ErrInvalid.
func (m Modify) Attributes(volume v1alpha1.Slice) (Attributes, error) {
	a := Attributes{volume.GetAttributes(), v1alpha1.IOLimitsOf(volume)}
	err := a.setMutable(backend.Of(volume).Class, volume.GetTransport(), m.parameters)
	return a, err
}

// setMutable reads mutable_parameters for a volume of this target-backend.
func (a *Attributes) setMutable(class string, transport v1alpha1.Transport, values map[string]string) error {
	known := slices.DeleteFunc(slices.Clone(mutable), func(key string) bool {
		p, _ := parameter.Find(key)
		return !p.Serves(class)
	})
	var others []string
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if p, _ := parameter.Find(key); !slices.Contains(known, p.Name) {
			others = append(others, shown(key))
		}
	}
	if len(others) > 0 {
		return invalidf("mutable_parameters %s: cannot change; want %s", strings.Join(others, ", "), strings.Join(known, ", "))
	}
	values, err := canonical("mutable_parameters", values)
	if err != nil {
		return err
	}
	return a.set("mutable_parameters", class, transport, values)
}

// Replicas is how many the volume shall have, or 0 if the request does not say. The error is ErrInvalid.
func (m Modify) Replicas(volume v1alpha1.Slice) (int32, error) {
	values, err := canonical("mutable_parameters", m.parameters)
	text, given := values[ParameterReplicas]
	if !given || err != nil {
		return 0, err
	}
	has := model.Of(volume)
	least := int64(has.MinCurrent)
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil || n < least || n > maxReplicas {
		return 0, invalidf("mutable_parameters %s %s: want %d (%s) to %d", ParameterReplicas, shown(text), least, ParameterMinCurrent, maxReplicas)
	}
	if why := v1alpha1.Immovable(volume); why != "" && n > 1 && (has.Mirror == nil || has.Mirror.Spec.Seed != nil) {
		return 0, invalidf("mutable_parameters %s %s: the volume cannot have replicas: %s", ParameterReplicas, shown(text), why)
	}
	return int32(n), nil
}

// withMutableReplicas returns the parameters of a class with the replicas of mutable_parameters, if those name any.
func withMutableReplicas(class, mutable map[string]string) map[string]string {
	all := map[string]string{}
	isReplicas := func(key string) bool {
		p, _ := parameter.Find(key)
		return p.Name == ParameterReplicas
	}
	for key, value := range mutable {
		if isReplicas(key) {
			all[key] = value
		}
	}
	replaced := len(all) > 0
	for key, value := range class {
		if !replaced || !isReplicas(key) {
			all[key] = value
		}
	}
	return all
}
