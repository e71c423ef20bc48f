package unbound

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

const claimUID, mirrorUID = "00000000-0000-4000-8000-000000000001", "00000000-0000-4000-8000-000000000002"

// cloning is a clone whose copy is complete, and that csi-provisioner is about to bind.
type cloning struct {
	mirror        *v1alpha1.VolumeMirror
	clone, source *corev1.PersistentVolumeClaim
	class         *storagev1.StorageClass
	// other is a PersistentVolume of another volume.
	other *corev1.PersistentVolume
}

func newClaim(name, size string) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
	claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	claim.Spec.StorageClassName = new("fast")
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}
	return claim
}

func newCloning() *cloning {
	c := &cloning{
		mirror: &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "pvc-" + claimUID, UID: mirrorUID}},
		clone:  newClaim("clone", "1Gi"),
		source: newClaim("source", "1Gi"),
		class:  &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "fast"}},
		other:  &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "static"}},
	}
	c.mirror.Annotations = map[string]string{v1alpha1.RequestedByAnnotation: "shop/clone"}
	c.mirror.Spec = v1alpha1.VolumeMirrorSpec{Seed: &v1alpha1.MirrorSeed{}, Partition: &v1alpha1.NVMePartitionSpec{}}
	c.mirror.Status.Size = 1 << 30
	c.mirror.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionExported, Status: metav1.ConditionTrue}}
	c.clone.UID = claimUID
	c.clone.Annotations = map[string]string{provisionerAnnotation: v1alpha1.DriverName}
	c.clone.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: "source"}
	return c
}

func (c *cloning) deleteClone() { c.clone.Name = "unrelated" }

func (c *cloning) deleteSource() {
	c.source.DeletionTimestamp = new(metav1.Now())
	c.source.Finalizers = []string{cloneFinalizer}
}

// sweepTwice returns the API server as two sweeps have left it.
func (c *cloning) sweepTwice(t *testing.T) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme), storagev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(c.mirror, c.clone, c.source, c.class, c.other).Build()
	s := NewSweeper(&store.Store{Client: api, Live: api}, nil, request.Defaults{Backend: v1alpha1.BackendKernel, TopologyKey: "domain"})
	s.binder.domains = func(context.Context, v1alpha1.Slice, *v1alpha1.TopologyRequirement) (eligibility.Domains, error) {
		return eligibility.Domains{"rack"}, nil
	}
	if err := errors.Join(s.sweep(t.Context()), s.sweep(t.Context())); err != nil {
		t.Fatal(err)
	}
	return api
}

func exists(t *testing.T, api client.Reader, name string, o client.Object) bool {
	t.Helper()
	err := api.Get(t.Context(), client.ObjectKey{Name: name}, o)
	if err != nil && !apierrors.IsNotFound(err) {
		t.Fatal(err)
	}
	return err == nil
}

func TestOnlyACopyThatNoClaimHasHadIsDeleted(t *testing.T) {
	for name, tc := range map[string]struct {
		change  func(*cloning)
		deleted bool
	}{
		"its claim is gone":          {func(*cloning) {}, true},
		"a later claim has the name": {func(c *cloning) { c.clone.Name, c.clone.UID = "clone", "later" }, true},
		"its claim waits":            {func(c *cloning) { c.clone.Name = "clone" }, false},
		"it is no copy":              {func(c *cloning) { c.mirror.Spec.Seed = nil }, false},
		"its claim is unknown":       {func(c *cloning) { c.mirror.Annotations = nil }, false},
		"it was bound":               {func(c *cloning) { c.mirror.Annotations[v1alpha1.BindingAnnotation] = `{"c":"shop/clone"}` }, false},
		"it has a PersistentVolume": {func(c *cloning) {
			c.other.Spec.CSI = &corev1.CSIPersistentVolumeSource{VolumeHandle: c.mirror.VolumeHandle().String()}
		}, false},
		"it was restored": {func(c *cloning) {
			c.mirror.Annotations[v1alpha1.HandleAnnotation] = c.mirror.VolumeHandle().String()
			c.mirror.UID = "new"
		}, false},
	} {
		c := newCloning()
		c.deleteClone()
		tc.change(c)
		if deleted := !exists(t, c.sweepTwice(t), c.mirror.Name, &v1alpha1.VolumeMirror{}); deleted != tc.deleted {
			t.Errorf("%s: deleted is %t", name, deleted)
		}
	}
}

func TestACompleteCloneIsBoundIfTheProvisionerHasGivenItUp(t *testing.T) {
	both := []string{"clone", "source"}
	for name, tc := range map[string]struct {
		change func(*cloning)
		bound  bool
		warned []string
	}{
		"the source is as it was": {func(*cloning) {}, false, nil},
		"the source is deleted":   {(*cloning).deleteSource, true, both},
		"the source is gone":      {func(c *cloning) { c.source.Name = "unrelated" }, true, nil},
		"the source is expanded":  {func(c *cloning) { c.source = newClaim("source", "2Gi") }, true, nil},
		"the copy goes on": {func(c *cloning) {
			c.deleteSource()
			c.mirror.Status.Conditions = nil
		}, false, both},
		"the copy has not begun": {func(c *cloning) {
			c.deleteSource()
			c.mirror.Spec.Seed = nil
		}, false, both},
		"the clone is of another driver": {func(c *cloning) {
			c.deleteSource()
			c.mirror.Spec.Seed = nil
			c.clone.Annotations[provisionerAnnotation] = "other"
		}, false, nil},
	} {
		c := newCloning()
		tc.change(c)
		api := c.sweepTwice(t)
		if bound := exists(t, api, c.mirror.Name, &corev1.PersistentVolume{}); bound != tc.bound {
			t.Errorf("%s: bound is %t", name, bound)
		}
		var events corev1.EventList
		if err := api.List(t.Context(), &events); err != nil {
			t.Fatal(err)
		}
		var warned []string
		for _, e := range events.Items {
			warned = append(warned, e.InvolvedObject.Name)
		}
		slices.Sort(warned)
		if !slices.Equal(warned, tc.warned) {
			t.Errorf("%s: events are on %v, want %v", name, warned, tc.warned)
		}
	}
}

func TestAFailedCloneIsWithdrawnIfTheProvisionerHasGivenItUp(t *testing.T) {
	c := newCloning()
	c.source = newClaim("source", "2Gi")
	c.mirror.Status = v1alpha1.VolumeMirrorStatus{Conditions: []metav1.Condition{
		{Type: v1alpha1.ConditionExported, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonSourceGone, Message: "the source was expanded"},
	}}
	api := c.sweepTwice(t)
	if exists(t, api, c.mirror.Name, &v1alpha1.VolumeMirror{}) {
		t.Error("the failed copy keeps its space")
	}
	var events corev1.EventList
	if err := api.List(t.Context(), &events); err != nil {
		t.Fatal(err)
	}
	if len(events.Items) != 1 || !strings.Contains(events.Items[0].Message, "the source was expanded") {
		t.Errorf("the events are %+v", events.Items)
	}
}

func TestThePersistentVolumeOfACloneFollowsItsClassAndClaim(t *testing.T) {
	c := newCloning()
	c.deleteSource()
	c.class.Parameters = map[string]string{
		"keep-alive-tmo": "15", "csi.storage.k8s.io/fstype": "xfs",
		"csi.storage.k8s.io/node-stage-secret-name": "${pvc.annotations['shop/key']}-${pvc.name}", "csi.storage.k8s.io/node-stage-secret-namespace": "${pvc.namespace}",
	}
	c.class.ReclaimPolicy = new(corev1.PersistentVolumeReclaimRetain)
	c.clone.Annotations = map[string]string{"shop/key": "blue"}
	c.clone.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}

	pv := &corev1.PersistentVolume{}
	if !exists(t, c.sweepTwice(t), c.mirror.Name, pv) {
		t.Fatal("there is no PersistentVolume")
	}
	want := &corev1.CSIPersistentVolumeSource{
		Driver: v1alpha1.DriverName, VolumeHandle: store.Shared(c.mirror.VolumeHandle()).String(), FSType: "xfs",
		VolumeAttributes:   map[string]string{"keep-alive-tmo": "15"},
		NodeStageSecretRef: &corev1.SecretReference{Namespace: "shop", Name: "blue-clone"},
	}
	if diff := cmp.Diff(want, pv.Spec.CSI); diff != "" {
		t.Errorf("spec.csi (-want +got):\n%s", diff)
	}
	if pv.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain || pv.Spec.Capacity.Storage().String() != "1Gi" || pv.Spec.ClaimRef.UID != claimUID {
		t.Errorf("the spec is %+v", pv.Spec)
	}
}
