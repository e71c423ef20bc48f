package imports

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func volumeName(i *v1alpha1.VolumeImport) string {
	return identity.ImportedVolumeName(string(i.Spec.PoolGUID), string(i.Spec.Dataset))
}

// has reports whether the Volume, which may be nil, is that of this import.
func has(i *v1alpha1.VolumeImport, v *v1alpha1.Volume) bool {
	return v != nil && v.Spec.Adopts != nil && v.Spec.Adopts.ImportName == i.Name
}

// volumeOf is the Volume that an import asks for. That of a restored import keeps its handle.
func volumeOf(i *v1alpha1.VolumeImport, domain v1alpha1.DomainName) *v1alpha1.Volume {
	s := i.Spec
	v := &v1alpha1.Volume{
		ObjectMeta: metav1.ObjectMeta{Name: volumeName(i), Finalizers: []string{v1alpha1.SliceFinalizer}},
		Spec: v1alpha1.VolumeSpec{
			Provenance: v1alpha1.ProvenanceImported, Adopts: &v1alpha1.Adoption{Dataset: s.Dataset, ImportName: i.Name},
			Type: s.Type, Transport: s.Transport, AccessMode: s.AccessMode, FSType: s.FSType, NFSExport: s.NFSExport,
			Encryption: s.Encryption, DeletionPolicy: s.DeletionPolicy,
			OwnerNode: s.OwnerNode, PoolGUID: s.PoolGUID, NetworkDomain: domain,
		},
	}
	if h, err := handle.Parse(i.Annotations[v1alpha1.HandleAnnotation]); err == nil && h.Name == v.Name {
		v1alpha1.SetHandle(v, h)
	}
	return v
}

func statusOf(i *v1alpha1.VolumeImport, v *v1alpha1.Volume) v1alpha1.VolumeImportStatus {
	st := v1alpha1.VolumeImportStatus{Conditions: slices.Clone(i.Status.Conditions)}
	if has(i, v) {
		st.VolumeName, st.Capacity = v.Name, v.Status.ActualCapacity
		st.VolumeHandle = v1alpha1.HandleOf(v).String()
	}
	c := metav1.Condition{Type: v1alpha1.ConditionAdopted, Status: metav1.ConditionFalse, ObservedGeneration: i.Generation}
	if c.Reason, c.Message = judge(i, v); c.Reason == v1alpha1.ReasonAdopted {
		c.Status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&st.Conditions, c)
	return st
}

// findings are what distort-agent says of a dataset that cannot be adopted.
var findings = []string{v1alpha1.ReasonDatasetNotFound, v1alpha1.ReasonDatasetTypeMismatch, v1alpha1.ReasonAlreadyAdopted}

func judge(i *v1alpha1.VolumeImport, v *v1alpha1.Volume) (reason, message string) {
	reason = v1alpha1.ReasonAdopting
	switch {
	case v == nil && i.DeletionTimestamp != nil:
		return v1alpha1.ReasonReleasing, "its Volume is gone"
	case v == nil:
		return reason, fmt.Sprintf("there is no StorageNode %s that declares pool %s", i.Spec.OwnerNode, i.Spec.PoolGUID)
	case !has(i, v):
		return v1alpha1.ReasonAlreadyAdopted, fmt.Sprintf("dataset %s is Volume %s, of another import", i.Spec.Dataset, v.Name)
	case v.DeletionTimestamp != nil:
		reason = v1alpha1.ReasonReleasing
	case meta.IsStatusConditionTrue(v.Status.Conditions, v1alpha1.ConditionExported):
		return v1alpha1.ReasonAdopted, fmt.Sprintf("%s is Volume %s", v.Status.DatasetPath, v.Name)
	}
	for _, c := range v.Status.Conditions {
		switch {
		case c.Status == metav1.ConditionTrue:
		case slices.Contains(findings, c.Reason):
			return c.Reason, c.Message
		default:
			return reason, fmt.Sprintf("Volume %s: %s: %s", v.Name, c.Reason, c.Message)
		}
	}
	return reason, fmt.Sprintf("waits for distort-agent on %s", i.Spec.OwnerNode)
}
