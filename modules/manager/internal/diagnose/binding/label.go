package binding

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// bindingOf reads a bound PersistentVolume.
func bindingOf(pv *corev1.PersistentVolume) *medium.Binding {
	b := &medium.Binding{
		Since:      max(0, ptr.Deref(pv.Status.LastPhaseTransitionTime, pv.CreationTimestamp).Unix()),
		VolumeMode: string(ptr.Deref(pv.Spec.VolumeMode, corev1.PersistentVolumeFilesystem)), FSType: pv.Spec.CSI.FSType,
		AttributesClass: ptr.Deref(pv.Spec.VolumeAttributesClassName, ""), MountOptions: pv.Spec.MountOptions,
	}
	for _, mode := range pv.Spec.AccessModes {
		b.AccessModes = append(b.AccessModes, v1alpha1.AccessMode(mode))
	}
	if secret := pv.Spec.CSI.NodeStageSecretRef; secret != nil {
		b.StageSecret = secret.Namespace + "/" + secret.Name
	}
	// Keys with a prefix are those of Kubernetes, and a recovered volume is never formatted.
	attributes := maps.Clone(pv.Spec.CSI.VolumeAttributes)
	maps.DeleteFunc(attributes, func(key, _ string) bool { return strings.Contains(key, "/") || key == "mkfs-options" })
	if len(attributes) > 0 {
		b.Attributes = attributes
	}
	return b
}

// Annotations returns those that make the label of a volume follow this bound PersistentVolume. It returns none for
// the usual volume, which has its first claim and no options, and so costs no write.
func (r *Record) Annotations(s v1alpha1.Slice) map[string]string {
	b := *r.Binding
	b.Claim, b.RateLimits, b.IOLimits = r.BoundTo(), s.GetAttributes().RateLimits, v1alpha1.IOLimitsOf(s)
	if slices.Equal(b.AccessModes, []v1alpha1.AccessMode{s.GetAccessMode()}) {
		b.AccessModes = nil
	}
	if raw := s.GetAccessType() == v1alpha1.AccessBlock; raw == (b.VolumeMode == string(corev1.PersistentVolumeBlock)) {
		b.VolumeMode, b.FSType = "", ""
	}
	if m := model.Of(s).Mirror; m != nil {
		b.Replicas, b.MinCurrentReplicas, b.ReplaceAfterSeconds = m.Spec.Replicas, m.Spec.MinCurrentReplicas, m.Spec.ReplaceAfterSeconds
	}
	// external-provisioner names a volume after the UID of its first claim.
	first := medium.Binding{Claim: s.GetAnnotations()[v1alpha1.RequestedByAnnotation], Since: b.Since}
	if medium.BindingOf(s) == nil && s.GetName() == "pvc-"+string(r.Claim.UID) && reflect.DeepEqual(b, first) {
		return nil
	}
	return map[string]string{v1alpha1.BindingAnnotation: b.String(), v1alpha1.RequestedByAnnotation: b.Claim}
}

// Apply gives a new PersistentVolume what a label has kept of the former one.
func Apply(b *medium.Binding, pv *corev1.PersistentVolume) {
	spec := &pv.Spec
	spec.MountOptions, spec.CSI.VolumeAttributes = b.MountOptions, b.Attributes
	if len(b.AccessModes) > 0 {
		spec.AccessModes = nil
	}
	for _, mode := range b.AccessModes {
		spec.AccessModes = append(spec.AccessModes, corev1.PersistentVolumeAccessMode(mode))
	}
	if b.VolumeMode != "" {
		spec.VolumeMode, spec.CSI.FSType = new(corev1.PersistentVolumeMode(b.VolumeMode)), b.FSType
	}
	if b.AttributesClass != "" {
		spec.VolumeAttributesClassName = new(b.AttributesClass)
	}
	if namespace, name, found := strings.Cut(b.StageSecret, "/"); found {
		spec.CSI.NodeStageSecretRef = &corev1.SecretReference{Namespace: namespace, Name: name}
	}
}
