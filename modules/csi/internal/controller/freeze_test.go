package controller_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/listwatch"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
)

// plugin plays the node of all attachments in the namespace, until the test ends. holds reports whether the freeze of a volume lasts;
// without it the node is silent.
func (h *harness) plugin(node string, holds func(volume string) bool) {
	ctx := h.t.Context()
	server.Consumer(h.t, node, 0)
	announce := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.NodeFeaturesAnnotation, v1alpha1.FeatureQuiesce)
	h.must(server.Client().Patch(ctx, &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: node}}, client.RawPatch(types.MergePatchType, announce)))
	h.serve()
	if holds == nil {
		return
	}
	attachments, err := listwatch.Attachments(server.Config(), server.Scheme(), h.namespace, node)
	h.must(err)
	host := frozenHost(holds)
	answering := &quiesce.Server{Freezer: quiesce.Freezer{Kernel: host, Dir: h.t.TempDir()}, Stacks: host, Answers: attachment.Client{Client: server.Client()}}
	var running sync.WaitGroup
	running.Go(func() {
		attachment.Watch(ctx, attachments, answering)
		answering.Wait()
	})
	h.t.Cleanup(running.Wait)
}

type frozenHost func(volume string) bool

func (frozenHost) Locate(_ context.Context, h handle.Handle) (quiesce.Target, error) {
	return quiesce.Target{Path: h.Name}, nil
}
func (frozenHost) Flush(quiesce.Target) error               { return nil }
func (frozenHost) Freeze(quiesce.Target) (io.Closer, error) { return io.NopCloser(nil), nil }
func (f frozenHost) Thaw(t quiesce.Target) (bool, error)    { return f(t.Path), nil }

func (h *harness) wantConsistency(id, want string) *v1alpha1.Snapshot {
	h.t.Helper()
	parsed, err := handle.Parse(id)
	h.must(err)
	o := &v1alpha1.Snapshot{}
	if h.must(server.Client().Get(h.t.Context(), client.ObjectKey{Name: parsed.Name}, o)); o.Annotations[v1alpha1.ConsistencyAnnotation] != want {
		h.t.Errorf("Snapshot %s has %v, want %s", o.Name, o.Annotations, want)
	}
	return o
}

func TestASnapshotSaysWhetherItsNodeHasFlushed(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	defer h.clear() // while the caches of h.plugin still run
	h.plugin("answering", func(string) bool { return true })
	h.plugin("silent", nil)
	for node, want := range map[string]string{"answering": v1alpha1.ConsistencyFlushed, "silent": v1alpha1.ConsistencyCrash, nodeA: v1alpha1.ConsistencyCrash} {
		id := h.created("pvc-"+node, pool)
		h.published(id, node, mountCapability())
		s, err := h.snapshotWithin(h.within(20*time.Second), node, id)
		h.must(err)
		h.wantConsistency(s.GetSnapshotId(), want)
	}
}

func TestAGroupAcrossPoolsNeedsAllFreezesButOne(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	defer h.clear() // while the caches of h.plugin still run
	var broken atomic.Value
	h.plugin("freezing", func(volume string) bool {
		return !strings.Contains(broken.Load().(string), volume)
	})
	a := h.created("pvc-1", pool)
	h.stub.Become(controlplanetest.Behaviour{Pools: true, Pool: "77"})
	b := h.created("pvc-2", pool)
	h.published(a, "freezing", mountCapability())
	h.published(b, "freezing", mountCapability())

	broken.Store("pvc-1 pvc-2")
	_, err := h.groupWithin(h.within(enough), a, b)
	wantError(t, err, codes.FailedPrecondition, "pvc-1: node freezing", "pvc-2: node freezing")
	h.wantSnapshots(0)

	broken.Store("pvc-2")
	group, err := h.groupWithin(h.within(enough), a, b)
	h.must(err)
	if again, err := h.groupWithin(h.within(enough), a, b); err != nil || !group.GetReadyToUse() || !proto.Equal(again, group) {
		t.Errorf("first %v, then %v, %v", group, again, err)
	}

	// The controller has died before it learnt whether the freezes held.
	last := h.wantConsistency(group.GetSnapshots()[1].GetSnapshotId(), v1alpha1.ConsistencyFlushed)
	delete(last.Annotations, v1alpha1.ConsistencyAnnotation)
	h.must(server.Client().Update(t.Context(), last))
	next, err := h.groupWithin(h.within(enough), a, b)
	if h.must(err); next.GetGroupSnapshotId() == group.GetGroupSnapshotId() {
		t.Errorf("the group %v was not taken again", next)
	}
	h.must(h.deleteGroup(next.GetGroupSnapshotId()))
	h.wantSnapshots(0)
}
