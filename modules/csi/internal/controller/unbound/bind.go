package unbound

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// provisionedByAnnotation makes csi-provisioner delete the volume when its reclaim policy says so.
const provisionedByAnnotation = "pv.kubernetes.io/provisioned-by"

// binder creates the PersistentVolume that csi-provisioner would have created for a copy. The PersistentVolume has
// the same name, so only one of the two programs can succeed.
type binder struct {
	client   client.Client
	live     client.Reader
	domains  func(context.Context, v1alpha1.Slice, *v1alpha1.TopologyRequirement) (eligibility.Domains, error)
	defaults request.Defaults
}

func (b binder) bind(ctx context.Context, m *v1alpha1.VolumeMirror, claim *corev1.PersistentVolumeClaim) error {
	pv, err := b.persistentVolume(ctx, m, claim)
	if err == nil {
		log.FromContext(ctx).Info("binding a clone that csi-provisioner has given up", "volume", m.Name)
		err = b.client.Create(ctx, pv)
	}
	if client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create PersistentVolume %s: %w", m.Name, err)
	}
	return nil
}

func (b binder) persistentVolume(ctx context.Context, m *v1alpha1.VolumeMirror, claim *corev1.PersistentVolumeClaim) (*corev1.PersistentVolume, error) {
	class := &storagev1.StorageClass{}
	if err := b.live.Get(ctx, client.ObjectKey{Name: ptr.Deref(claim.Spec.StorageClassName, "")}, class); err != nil {
		return nil, fmt.Errorf("read its StorageClass: %w", err)
	}
	source, err := b.volumeSource(m, claim, class)
	if err != nil {
		return nil, err
	}
	affinity, err := b.nodeAffinity(ctx, m)
	if err != nil {
		return nil, err
	}
	pv := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: m.Name, Annotations: map[string]string{provisionedByAnnotation: v1alpha1.DriverName}},
		Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeSource:        corev1.PersistentVolumeSource{CSI: source},
			Capacity:                      corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(store.UsableBytes(m), resource.BinarySI)},
			AccessModes:                   claim.Spec.AccessModes,
			VolumeMode:                    claim.Spec.VolumeMode,
			StorageClassName:              class.Name,
			MountOptions:                  class.MountOptions,
			PersistentVolumeReclaimPolicy: ptr.Deref(class.ReclaimPolicy, corev1.PersistentVolumeReclaimDelete),
			NodeAffinity:                  affinity,
			ClaimRef:                      &corev1.ObjectReference{APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID},
		},
	}
	if ptr.Deref(claim.Spec.VolumeAttributesClassName, "") != "" {
		pv.Spec.VolumeAttributesClassName = claim.Spec.VolumeAttributesClassName
	}
	return pv, nil
}

// volumeSource names only the Secrets of the node's calls, because the controller needs none.
func (b binder) volumeSource(m *v1alpha1.VolumeMirror, claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) (*corev1.CSIPersistentVolumeSource, error) {
	attributes, err := request.ClassContext(class.Parameters, b.defaults)
	if err != nil {
		return nil, fmt.Errorf("StorageClass %s: %w", class.Name, err)
	}
	mounted := ptr.Deref(claim.Spec.VolumeMode, "") != corev1.PersistentVolumeBlock
	h := model.HandleOf(m)
	h.Shared = mounted && slices.Contains(claim.Spec.AccessModes, corev1.ReadWriteMany)
	source := &corev1.CSIPersistentVolumeSource{
		Driver:               v1alpha1.DriverName,
		VolumeHandle:         h.String(),
		VolumeAttributes:     attributes,
		NodeStageSecretRef:   secretFor("node-stage", class, claim, m.Name),
		NodePublishSecretRef: secretFor("node-publish", class, claim, m.Name),
		NodeExpandSecretRef:  secretFor("node-expand", class, claim, m.Name),
	}
	if mounted {
		source.FSType = filesystemOf(class)
	}
	return source, nil
}

func filesystemOf(class *storagev1.StorageClass) string {
	for key, value := range class.Parameters {
		if key == request.ParameterFilesystem || strings.EqualFold(key, "fstype") {
			return value
		}
	}
	return ""
}

// secretFor returns the Secret that a class names for a call, or nil. Its name and namespace may have placeholders,
// which csi-provisioner has checked before its first call.
func secretFor(call string, class *storagev1.StorageClass, claim *corev1.PersistentVolumeClaim, volume string) *corev1.SecretReference {
	values := map[string]string{"pv.name": volume, "pvc.name": claim.Name, "pvc.namespace": claim.Namespace}
	for key, value := range claim.Annotations {
		values["pvc.annotations['"+key+"']"] = value
	}
	resolve := func(field string) string {
		const prefix = "csi.storage.k8s.io/"
		template := cmp.Or(class.Parameters[prefix+call+"-secret-"+field], class.Parameters[prefix+"secret-"+field])
		return os.Expand(template, func(placeholder string) string { return values[placeholder] })
	}
	name := resolve("name")
	if name == "" {
		return nil
	}
	return &corev1.SecretReference{Namespace: resolve("namespace"), Name: name}
}

func (b binder) nodeAffinity(ctx context.Context, m *v1alpha1.VolumeMirror) (*corev1.VolumeNodeAffinity, error) {
	domains, err := b.domains(ctx, m, model.StorageOf(m).Topology)
	if err != nil {
		return nil, err
	}
	if len(domains) == 0 {
		return nil, fmt.Errorf("no network domain reaches all replicas of volume %s", m.Name)
	}
	nodes := &corev1.NodeSelector{}
	for _, domain := range domains {
		inDomain := corev1.NodeSelectorRequirement{Key: b.defaults.TopologyKey, Operator: corev1.NodeSelectorOpIn, Values: []string{string(domain)}}
		nodes.NodeSelectorTerms = append(nodes.NodeSelectorTerms, corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{inDomain}})
	}
	return &corev1.VolumeNodeAffinity{Required: nodes}, nil
}
