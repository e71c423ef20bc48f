package controller_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

// takeOver does for a volume's new mirror what distort-manager does.
func (h *harness) takeOver(name string) *v1alpha1.VolumeMirror {
	h.t.Helper()
	ctx, m, origin := h.within(enough), &v1alpha1.VolumeMirror{}, &h.partitions()[0]
	h.must(wait.PollUntilContextCancel(ctx, 20*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		err := server.Client().Get(ctx, client.ObjectKey{Name: name}, m)
		return err == nil, client.IgnoreNotFound(err)
	}))
	m.Status.Size = origin.GetActualSize()
	h.must(server.Client().Status().Update(ctx, m))
	base := origin.DeepCopy()
	origin.Annotations[v1alpha1.ReplicaOfAnnotation] = m.Spec.Origin
	h.must(server.Client().Patch(ctx, origin, client.MergeFrom(base)))
	h.cacheShows(name, func(p *v1alpha1.NVMePartition) bool {
		return p != nil && p.Annotations[v1alpha1.ReplicaOfAnnotation] != ""
	})
	return m
}

// removeMirrors removes all VolumeMirrors, including those with a finalizer.
func removeMirrors(t *testing.T) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	var mirrors v1alpha1.VolumeMirrorList
	if err := server.Client().List(ctx, &mirrors); err != nil {
		t.Fatal(err)
	}
	withoutFinalizers := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	for _, m := range mirrors.Items {
		if err := server.Client().Patch(ctx, &m, withoutFinalizers); err != nil {
			t.Error(err)
		}
		if err := server.Client().Delete(ctx, &m); client.IgnoreNotFound(err) != nil {
			t.Error(err)
		}
	}
}

func TestAVolumeGetsReplicasAndKeepsItsID(t *testing.T) {
	h, ctx := newSerialHarness(t, controlplanetest.Behaviour{}), t.Context()
	id, modified := h.created("pvc-mirrored"), make(chan error, 1)
	go func() { modified <- h.modify(h.within(enough), id, map[string]string{"replicas": "2"}) }()
	m := h.takeOver(h.partitions()[0].Name)
	h.must(<-modified)
	h.must(server.Client().Get(ctx, client.ObjectKeyFromObject(m), m))
	if ids, _ := h.listed(0, ""); m.Spec.Replicas != 2 || m.Spec.Origin != id || !slices.Equal(ids, []string{id}) {
		t.Errorf("the mirror is %+v, and the volumes are %v", m.Spec, ids)
	}

	// Without its mirror, the first replica may be stale.
	m.Finalizers = nil
	h.must(server.Client().Update(ctx, m))
	h.must(server.Client().Delete(ctx, m))
	wantError(t, h.replica().delete(h.within(enough), id), codes.Unavailable, "its VolumeMirror is missing")
}

func TestLimitsReachAMirrorThatTheCacheDoesNotShowAsTheVolume(t *testing.T) {
	for name, takenOver := range map[string]bool{"pvc-awaited": false, "pvc-taken-over": true} {
		t.Run(name, func(t *testing.T) {
			h, ctx := newSerialHarness(t, controlplanetest.Behaviour{}), t.Context()
			id := h.created(name)
			origin := &h.partitions()[0]
			m := v1alpha1.NewMirrorOver(origin)
			h.must(server.Client().Create(ctx, m))
			if takenOver {
				m.Status.Size = origin.GetActualSize()
				h.must(server.Client().Status().Update(ctx, m))
			}
			lagging := h.replica(func(o *controller.Options) { o.Client = withoutMirrors{o.Client} })

			h.must(lagging.modify(h.within(enough), id, map[string]string{"w-ios-per-sec": "50"}))

			h.must(server.Client().Get(ctx, client.ObjectKeyFromObject(m), m))
			if got := v1alpha1.IOLimitsOf(m).WriteIOPS; got != 50 {
				t.Errorf("the mirror allows %d writes a second, want 50", got)
			}
		})
	}
}

func TestAChangeIsTakenBackAlthoughTheCacheDoesNotShowIt(t *testing.T) {
	h, ctx := newSerialHarness(t, controlplanetest.Behaviour{}), t.Context()
	id := h.created("pvc-taken-back")
	origin := &h.partitions()[0]
	m := v1alpha1.NewMirrorOver(origin)
	m.Spec.Replicas = 2
	h.must(server.Client().Create(ctx, m))
	m.Status.Size = origin.GetActualSize()
	h.must(server.Client().Status().Update(ctx, m))
	lagging := h.replica(func(o *controller.Options) { o.Client = withoutMirrors{o.Client} })

	h.must(lagging.modify(h.within(enough), id, map[string]string{"replicas": "1"}))

	h.must(server.Client().Get(ctx, client.ObjectKeyFromObject(m), m))
	if m.Spec.Replicas != 1 {
		t.Errorf("the mirror asks for %d replicas, want 1", m.Spec.Replicas)
	}
}

// withoutMirrors is a client whose cache has not seen any VolumeMirror yet.
type withoutMirrors struct{ client.Client }

func (c withoutMirrors) Get(ctx context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	if _, mirror := o.(*v1alpha1.VolumeMirror); mirror {
		key.Name = "not-cached"
	}
	return c.Client.Get(ctx, key, o, options...)
}

func TestASnapshotIsRefusedWhileNoReplicaCanBeRead(t *testing.T) {
	h, ctx := newSerialHarness(t, controlplanetest.Behaviour{}), t.Context()
	id, modified := h.created("pvc-mirrored", withManager("lvm-thin")), make(chan error, 1)
	go func() { modified <- h.modify(h.within(enough), id, map[string]string{"replicas": "2"}) }()
	origin := h.partitions()[0]
	m := h.takeOver(origin.Name)
	h.must(<-modified)

	_, err := h.snapshot("snap-1", id)
	wantError(t, err, codes.FailedPrecondition, "no current replica")

	h.must(server.Client().Get(ctx, client.ObjectKeyFromObject(m), m))
	m.Status.Replicas = []v1alpha1.Replica{{Name: origin.Name, UID: origin.UID, State: v1alpha1.ReplicaCurrent, Since: metav1.Now()}}
	h.must(server.Client().Status().Update(ctx, m))
	h.stub.Become(controlplanetest.Behaviour{Refuse: v1alpha1.ReasonDeviceMissing, RefuseSnapshot: v1alpha1.ReasonSourceNotReady})
	h.cacheShows(origin.Name, func(p *v1alpha1.NVMePartition) bool {
		return meta.IsStatusConditionFalse(p.Status.Conditions, v1alpha1.ConditionProvisioned)
	})

	_, err = h.snapshot("snap-1", id)
	wantError(t, err, codes.FailedPrecondition, v1alpha1.ReasonDeviceMissing)
	h.wantSnapshots(0)
}
