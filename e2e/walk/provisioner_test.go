package walk

import (
	"context"
	"fmt"
	"maps"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// This file stands in for external-provisioner, and for the binding of claims.

// claim is a PersistentVolumeClaim with the jobs that the sidecars have for it.
type claim struct {
	// object is the claim as it was created.
	object *corev1.PersistentVolumeClaim

	provisioning, expansion, modification, deletion *job
	// inProgress is true while the last error of CreateVolume was not final. Only the provisioning job uses it.
	inProgress bool
	// created is the answer of CreateVolume. It may be read when the provisioning job has ended.
	created *csi.Volume
	// uncertain are the parameters of a ControllerModifyVolume whose last error was not final. Only the modification job uses them.
	uncertain map[string]string
}

func (c *cluster) RequestVolume(v *walk.Volume, r walk.Request) {
	object := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: v.Name},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: storage(v.MiB << 20)},
		},
	}
	request := &csi.CreateVolumeRequest{
		Parameters: maps.Clone(r.Parameters), CapacityRange: &csi.CapacityRange{RequiredBytes: v.MiB << 20}, VolumeCapabilities: []*csi.VolumeCapability{capability},
	}
	switch {
	case r.Snapshot != nil:
		object.Spec.DataSource = &corev1.TypedLocalObjectReference{APIGroup: new("snapshot.storage.k8s.io"), Kind: "VolumeSnapshot", Name: r.Snapshot.Name}
		from := &csi.VolumeContentSource_SnapshotSource{SnapshotId: c.snapshots[r.Snapshot.Name]}
		request.VolumeContentSource = &csi.VolumeContentSource{Type: &csi.VolumeContentSource_Snapshot{Snapshot: from}}
	case r.Clone != nil:
		object.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: r.Clone.Name}
		from := &csi.VolumeContentSource_VolumeSource{VolumeId: r.Clone.Handle.String()}
		request.VolumeContentSource = &csi.VolumeContentSource{Type: &csi.VolumeContentSource_Volume{Volume: from}}
	}
	c.create(object)
	request.Name = "pvc-" + string(object.UID)
	request.Parameters["csi.storage.k8s.io/pvc/namespace"] = object.Namespace
	request.Parameters["csi.storage.k8s.io/pvc/name"] = object.Name
	request.Parameters["csi.storage.k8s.io/pv/name"] = request.Name
	v.Handle.Name = request.Name

	requested := &claim{object: object}
	c.claims[v.Name] = requested
	requested.provisioning = c.startJob(func(ctx context.Context) error { return c.provision(ctx, requested, request) })
}

func storage(bytes int64) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(bytes, resource.BinarySI)}
}

// provision is one attempt of external-provisioner. That remembers a claim whose last error was not final, and calls
// CreateVolume for it even after its deletion. If such a call succeeds, the new volume is deleted.
func (c *cluster) provision(ctx context.Context, requested *claim, request *csi.CreateVolumeRequest) error {
	if requested.created == nil {
		if c.isDeleted(requested.object.Name) && !requested.inProgress {
			return nil
		}
		if source := requested.object.Spec.DataSource; source != nil && c.isDeleted(source.Name) {
			return nil // Each further attempt would fail to look the source up, before it called the driver.
		}
		answer, err := c.controller.CreateVolume(ctx, request)
		requested.inProgress = mayGoOn(err)
		if err != nil {
			return err
		}
		requested.created = answer.GetVolume()
	}
	pv := persistentVolume(request.Name, requested)
	if err := c.API.Create(ctx, pv); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	if c.isDeleted(requested.object.Name) {
		return c.deleteVolume(ctx, pv.Name, requested.created.GetVolumeId())
	}
	return c.bind(ctx, requested.object.DeepCopy(), pv)
}

// mayGoOn reports whether external-provisioner takes an error to mean that the volume may still be created.
func mayGoOn(err error) bool {
	switch status.Code(err) {
	case codes.Canceled, codes.DeadlineExceeded, codes.Unavailable, codes.Aborted:
		return true
	}
	return false
}

func persistentVolume(name string, of *claim) *corev1.PersistentVolume {
	source := &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: of.created.GetVolumeId()}
	return &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: corev1.PersistentVolumeSpec{
			Capacity:               storage(of.created.GetCapacityBytes()),
			AccessModes:            of.object.Spec.AccessModes,
			ClaimRef:               &corev1.ObjectReference{Namespace: of.object.Namespace, Name: of.object.Name, UID: of.object.UID},
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: source},
		},
	}
}

func (c *cluster) bind(ctx context.Context, pvc *corev1.PersistentVolumeClaim, pv *corev1.PersistentVolume) error {
	bound := mergePatch(`{"status":{"phase":"Bound"}}`)
	if err := c.API.Status().Patch(ctx, pv, bound); err != nil {
		return err
	}
	if err := c.API.Patch(ctx, pvc, mergePatch(fmt.Sprintf(`{"spec":{"volumeName":%q}}`, pv.Name))); err != nil {
		return err
	}
	return c.API.Status().Patch(ctx, pvc, bound)
}

func mergePatch(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }

func (c *cluster) AwaitVolume(v *walk.Volume, refusal string) {
	requested := c.claims[v.Name]
	if c.awaitJob(v.Name+" is provisioned", requested.provisioning, refusal) {
		c.DeletePendingClaim(v)
		requested.provisioning.stop()
		return
	}
	var err error
	v.Handle, err = handle.Parse(requested.created.GetVolumeId())
	if err != nil || refusal != "" || requested.created.GetCapacityBytes() != v.MiB<<20 {
		c.t.Fatalf("created %v, %v; want %d MiB and the refusal %q", requested.created, err, v.MiB, refusal)
	}
}

func (c *cluster) DeletePendingClaim(v *walk.Volume) { c.deleteClaim(v) }

func (c *cluster) Provisioning(v *walk.Volume) bool { return !c.claims[v.Name].provisioning.hasEnded() }

func (c *cluster) deleteClaim(v *walk.Volume) {
	c.must(c.remove(c.t.Context(), c.claims[v.Name].object.DeepCopy()))
	c.deleted.Store(v.Name, true)
}

func (c *cluster) isDeleted(claimOrSnapshot string) bool {
	_, deleted := c.deleted.Load(claimOrSnapshot)
	return deleted
}

func (c *cluster) RequestDeletion(v *walk.Volume) {
	c.deleteClaim(v)
	deletion := c.startJob(func(ctx context.Context) error { return c.deleteVolume(ctx, v.Handle.Name, v.Handle.String()) })
	c.claims[v.Name].deletion = deletion
	<-deletion.attempted
}

func (c *cluster) AwaitDeletion(v *walk.Volume) {
	c.awaitJob(v.Name+" is deleted", c.claims[v.Name].deletion, "")
}

func (c *cluster) deleteVolume(ctx context.Context, name, id string) error {
	if _, err := c.controller.DeleteVolume(ctx, &csi.DeleteVolumeRequest{VolumeId: id}); err != nil {
		return err
	}
	return c.remove(ctx, &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}})
}

// remove deletes a claim or a PersistentVolume, and the finalizer with which Kubernetes protects it.
func (c *cluster) remove(ctx context.Context, o client.Object) error {
	err := c.API.Patch(ctx, o, mergePatch(`{"metadata":{"finalizers":null}}`))
	if err == nil {
		err = c.API.Delete(ctx, o)
	}
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
