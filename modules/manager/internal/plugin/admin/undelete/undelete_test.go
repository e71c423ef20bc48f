package undelete_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/undelete"
)

var key = client.ObjectKey{Namespace: "shop", Name: "data"}

// cluster has a claim that was deleted during a clone.
type cluster struct {
	namespace *corev1.Namespace
	claim     *corev1.PersistentVolumeClaim
	volume    *corev1.PersistentVolume
}

func newCluster() *cluster {
	size := func(text string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(text)}
	}
	c := &cluster{
		namespace: &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: key.Namespace}},
		claim: &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: key.Namespace, Name: key.Name, UID: "deleted", Labels: map[string]string{"app": "shop"},
				DeletionTimestamp: new(metav1.Now()), Finalizers: []string{explain.CloneFinalizer},
			},
			Spec:   corev1.PersistentVolumeClaimSpec{VolumeName: "pvc-1", Resources: corev1.VolumeResourceRequirements{Requests: size("2Gi")}},
			Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound},
		},
		volume: &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pvc-1"}},
	}
	id := v1alpha1.HandleOf(&v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: "pvc-1", UID: "11111111-1111-4111-8111-111111111111"}})
	c.volume.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: id.String()}
	c.volume.Spec.Capacity = size("1Gi")
	c.volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
	c.volume.Spec.ClaimRef = &corev1.ObjectReference{Namespace: key.Namespace, Name: key.Name, UID: c.claim.UID}
	return c
}

func (c *cluster) start() client.WithWatch {
	return fake.NewClientBuilder().WithObjects(c.namespace, c.claim, c.volume).Build()
}

func read(t *testing.T, api client.Reader) (*corev1.PersistentVolumeClaim, *corev1.PersistentVolume) {
	t.Helper()
	claim, volume := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	err := errors.Join(client.IgnoreNotFound(api.Get(t.Context(), key, claim)), api.Get(t.Context(), client.ObjectKey{Name: "pvc-1"}, volume))
	if err != nil {
		t.Fatal(err)
	}
	return claim, volume
}

var errInterrupted = errors.New("interrupted")

// interruptedAfter fails each write after the first few. After each of those it does what Kubernetes would: it binds
// the claim that the volume names, and fails the test where Kubernetes would delete the volume.
func interruptedAfter(t *testing.T, api client.WithWatch, writes int) client.Client {
	t.Helper()
	write := func(do func() error) error {
		if writes == 0 {
			return errInterrupted
		}
		writes--
		if err := do(); err != nil {
			return err
		}
		claim, volume := read(t, api)
		if volume.Spec.ClaimRef.UID == claim.UID {
			claim.Status.Phase = corev1.ClaimBound
			return api.Status().Update(t.Context(), claim)
		}
		if volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
			t.Error("the volume has no claim, and is not retained")
		}
		return nil
	}
	return interceptor.NewClient(api, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			o.SetUID("successor")
			return write(func() error { return c.Create(ctx, o) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, _ ...client.PatchOption) error {
			return write(func() error { return c.Patch(ctx, o, patch) })
		},
	})
}

func run(ctx context.Context, c client.Client) error {
	plan, err := undelete.Find(ctx, c, key)
	if err != nil {
		return err
	}
	return plan.Apply(ctx, c)
}

func TestAClaimComesBackWhereverTheCommandIsInterrupted(t *testing.T) {
	const allWrites = 5
	for writes := range allWrites {
		api := newCluster().start()
		if err := run(t.Context(), interruptedAfter(t, api, writes)); !errors.Is(err, errInterrupted) {
			t.Fatalf("after %d writes: %v", writes, err)
		}
		if err := run(t.Context(), interruptedAfter(t, api, allWrites)); err != nil {
			t.Fatalf("repeated after %d writes: %v", writes, err)
		}
		claim, volume := read(t, api)
		if claim.UID != "successor" || claim.Labels["app"] != "shop" || claim.Spec.Resources.Requests.Storage().String() != "1Gi" {
			t.Errorf("after %d writes the claim is %+v", writes, claim)
		}
		if !slices.Contains(claim.Finalizers, explain.CloneFinalizer) {
			t.Errorf("after %d writes the clone no longer holds the claim", writes)
		}
		if volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimDelete || len(volume.Annotations) > 0 {
			t.Errorf("after %d writes the volume is %+v", writes, volume)
		}
	}
}

func TestWhatCannotBeUndeleted(t *testing.T) {
	for want, change := range map[string]func(*cluster){
		"is not being deleted":           func(c *cluster) { c.claim.DeletionTimestamp = nil },
		"does not exist":                 func(c *cluster) { c.claim.Name = "other" },
		"must be Bound":                  func(c *cluster) { c.claim.Status.Phase = corev1.ClaimPending },
		"must have a volume of DISTORT":  func(c *cluster) { c.volume.Spec.CSI.Driver = "other" },
		"has the finalizer example.io/x": func(c *cluster) { c.claim.Finalizers = []string{"example.io/x"} },
		"is an ephemeral volume of pod app": func(c *cluster) {
			c.claim.OwnerReferences = []metav1.OwnerReference{{Kind: "Pod", Name: "app", Controller: new(true)}}
		},
		"its namespace is being deleted": func(c *cluster) {
			c.namespace.DeletionTimestamp = c.claim.DeletionTimestamp
			c.namespace.Finalizers = []string{"kubernetes"}
		},
	} {
		c := newCluster()
		change(c)
		if _, err := undelete.Find(t.Context(), c.start(), key); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
