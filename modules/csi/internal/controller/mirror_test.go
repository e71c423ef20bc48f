package controller_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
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

func TestAVolumeGetsReplicasAndKeepsItsID(t *testing.T) {
	h, ctx := newSerialHarness(t, controlplanetest.Behaviour{}), t.Context()
	id, modified := h.created("pvc-mirrored"), make(chan error, 1)
	go func() { modified <- h.modify(enough, id, map[string]string{"replicas": "2"}) }()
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
			m.Finalizers = nil
			h.must(server.Client().Create(ctx, m))
			if takenOver {
				m.Status.Size = origin.GetActualSize()
				h.must(server.Client().Status().Update(ctx, m))
			}
			lagging := h.replica(func(o *controller.Options) { o.Client = withoutMirrors{o.Client} })

			h.must(lagging.modify(enough, id, map[string]string{"w-ios-per-sec": "50"}))

			h.must(server.Client().Get(ctx, client.ObjectKeyFromObject(m), m))
			if got := v1alpha1.IOLimitsOf(m).WriteIOPS; got != 50 {
				t.Errorf("the mirror allows %d writes a second, want 50", got)
			}
			h.must(server.Client().Delete(ctx, m))
		})
	}
}

func TestAChangeIsTakenBackAlthoughTheCacheDoesNotShowIt(t *testing.T) {
	h, ctx := newSerialHarness(t, controlplanetest.Behaviour{}), t.Context()
	id := h.created("pvc-taken-back")
	origin := &h.partitions()[0]
	m := v1alpha1.NewMirrorOver(origin)
	m.Finalizers = nil
	m.Spec.Replicas = 2
	h.must(server.Client().Create(ctx, m))
	m.Status.Size = origin.GetActualSize()
	h.must(server.Client().Status().Update(ctx, m))
	lagging := h.replica(func(o *controller.Options) { o.Client = withoutMirrors{o.Client} })

	h.must(lagging.modify(enough, id, map[string]string{"replicas": "1"}))

	h.must(server.Client().Get(ctx, client.ObjectKeyFromObject(m), m))
	if m.Spec.Replicas != 1 {
		t.Errorf("the mirror asks for %d replicas, want 1", m.Spec.Replicas)
	}
	h.must(server.Client().Delete(ctx, m))
}

// withoutMirrors is a client whose cache has not seen any VolumeMirror yet.
type withoutMirrors struct{ client.Client }

func (c withoutMirrors) Get(ctx context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	if _, mirror := o.(*v1alpha1.VolumeMirror); mirror {
		key.Name = "not-cached"
	}
	return c.Client.Get(ctx, key, o, options...)
}
