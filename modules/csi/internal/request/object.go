package request

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Object is the one that asks for the volume, without a namespace.
func (c CreateVolume) Object() (v1alpha1.Slice, error) {
	fingerprint, err := c.Fingerprint()
	if err != nil {
		return nil, err
	}
	named, filesystem := metav1.ObjectMeta{Name: c.ObjectName, Annotations: Requested(c.RequestedBy)}, cmp.Or(c.inherited, c.Access.Filesystem)
	if c.Kind == v1alpha1.KindVolume {
		v := &v1alpha1.Volume{ObjectMeta: named, Spec: v1alpha1.VolumeSpec{
			Type:               v1alpha1.VolumeBlock,
			Capacity:           c.Size,
			Transport:          c.Transport.Protocol(),
			Pool:               c.OnPool.Name,
			Encryption:         c.OnPool.Encryption,
			NFSExport:          c.OnPool.NFSExport,
			AccessMode:         c.Access.Mode,
			Security:           c.Security,
			FSType:             filesystem,
			VolBlockSize:       c.BlockSize,
			RecordSize:         c.OnPool.RecordSize,
			Thin:               c.Thin,
			Compression:        c.Compression,
			IOLimits:           c.IOLimits,
			Provenance:         v1alpha1.ProvenanceDynamic,
			DeletionPolicy:     v1alpha1.DeletionDelete,
			Topology:           c.Topology,
			Placement:          c.Rules,
			RequestFingerprint: fingerprint,
		}}
		if v.Spec.NFSExport != nil {
			v.Spec.Type = v1alpha1.VolumeFilesystem
		}
		if from := c.Source.reference(); from != nil {
			v.Spec.SourceSnapshot, v.Spec.SourceVolume = from.Snapshot, from.Volume
		}
		return c.mirrored(v), nil
	}
	var options *v1alpha1.TargetOptions
	if c.Thin {
		options = &v1alpha1.TargetOptions{Thin: true}
	}
	return c.mirrored(&v1alpha1.NVMePartition{ObjectMeta: named, Spec: v1alpha1.NVMePartitionSpec{
		Size:               c.Size,
		TargetBackend:      c.Backend,
		TargetOptions:      options,
		RateLimits:         c.RateLimits,
		IOLimits:           c.IOLimits,
		Source:             c.Source.reference(),
		VolumeManager:      c.VolumeManager,
		Transport:          c.Transport,
		AccessMode:         c.Access.Mode,
		AccessType:         c.Access.Type,
		Security:           c.Security,
		Filesystem:         filesystem,
		RequestFingerprint: fingerprint,
		Topology:           c.Topology,
		Placement:          c.Rules,
	}}), nil
}

// requester is the object of this kind that a sidecar with --extra-create-metadata names in the
// parameters, as "namespace/name"; empty without one.
func requester(parameters map[string]string, kind string) string {
	namespace, name := parameters[sidecarPrefix+kind+"/namespace"], parameters[sidecarPrefix+kind+"/name"]
	if len(validation.IsDNS1123Label(namespace))+len(validation.IsDNS1123Subdomain(name)) > 0 {
		return ""
	}
	return namespace + "/" + name
}

// Requested returns the annotations of an object with this requester.
func Requested(by string) map[string]string {
	if by == "" {
		return nil
	}
	return map[string]string{v1alpha1.RequestedByAnnotation: by}
}
