package controller_test

import (
	"fmt"
	"testing"

	"google.golang.org/grpc/codes"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

// heldMirror is a replicated raw volume with ReadWriteMany. The test plays distort-manager.
type heldMirror struct {
	*harness
	object *v1alpha1.VolumeMirror
	id     string
}

const firstNode, secondNode, thirdNode, oldNode = "relay-1", "relay-2", "relay-3", "relay-old"

func newHeldMirror(t *testing.T) heldMirror {
	for node, relay := range map[string]string{firstNode: v1alpha1.FeatureRelay, secondNode: v1alpha1.FeatureRelay, thirdNode: v1alpha1.FeatureRelay, oldNode: ""} {
		server.Consumer(t, node, 0)
		announce := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.NodeFeaturesAnnotation, v1alpha1.FeatureMirror+","+relay)
		if err := server.Client().Patch(t.Context(), &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: node}}, client.RawPatch(types.MergePatchType, announce)); err != nil {
			t.Fatal(err)
		}
	}
	h := newSerialHarness(t, controlplanetest.Behaviour{})
	h.created("pvc-template", sharedBlock)
	m := &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: h.namespace}, Spec: v1alpha1.VolumeMirrorSpec{Replicas: 1}}
	m.SetTemplate(&h.partitions()[0])
	h.must(server.Client().Create(t.Context(), m))
	m.Status = v1alpha1.VolumeMirrorStatus{
		Size: m.GetSize(), Holder: &v1alpha1.MirrorHolder{NodeID: firstNode, ID: "first", Published: true},
		Replicas: []v1alpha1.Replica{{Name: "a", Node: "a", State: v1alpha1.ReplicaCurrent, Since: metav1.Now(), Granted: true}},
	}
	h.must(server.Client().Status().Update(t.Context(), m))
	return heldMirror{harness: h.replica(), object: m, id: m.VolumeHandle().String()}
}

func (m heldMirror) change(change func(*v1alpha1.VolumeMirrorStatus)) {
	m.must(server.Client().Get(m.t.Context(), client.ObjectKeyFromObject(m.object), m.object))
	change(&m.object.Status)
	m.must(server.Client().Status().Update(m.t.Context(), m.object))
}

func (m heldMirror) publishTo(node string) error {
	_, err := m.publish(m.within(enough), m.id, node, sharedBlockCapability())
	return err
}

func TestAReplicatedVolumeServesTwoNodes(t *testing.T) {
	m := newHeldMirror(t)
	wantError(t, m.publishTo(oldNode), codes.FailedPrecondition, "a plugin as new as the controller")
	m.must(m.publishTo(secondNode))
	m.must(m.publishTo(secondNode))
	wantError(t, m.publishTo(thirdNode), codes.FailedPrecondition, "the nodes relay-1 and relay-2, and a replicated volume serves two nodes at a time")

	m.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Relay = &v1alpha1.Relay{ID: "request"} })
	wantError(t, m.unpublish(m.untilIdle(), m.id, secondNode), codes.DeadlineExceeded, "the plugin of node relay-1 has not ended the relay")
	wantError(t, m.publishTo(thirdNode), codes.FailedPrecondition, "two nodes at a time")
	m.change(func(s *v1alpha1.VolumeMirrorStatus) {
		if !s.SecondNode.Releasing || s.Holder.Releasing {
			t.Errorf("the holder is %+v, and the second node %+v", s.Holder, s.SecondNode)
		}
		s.Relay, s.SecondNode = nil, nil
	})
	m.must(m.unpublish(m.within(enough), m.id, secondNode))
	m.must(m.publishTo(thirdNode))

	// A holder that yields is still attached, until Kubernetes detaches it.
	m.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Holder.Releasing, s.Holder.Yields = true, true })
	wantError(t, m.unpublish(m.untilIdle(), m.id, firstNode), codes.DeadlineExceeded, "not proven to be revoked")
	m.change(func(s *v1alpha1.VolumeMirrorStatus) {
		if s.Holder.Stays() {
			t.Errorf("the holder would come back as the second node: %+v", s.Holder)
		}
	})
}
