package kube

import (
	"errors"
	"os"
	"reflect"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

var server *controlplanetest.Server

func TestMain(m *testing.M) {
	os.Exit(controlplanetest.Main(m, func(s *controlplanetest.Server) { server = s }))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// storageNode plays the agent of one attachment.
type storageNode struct {
	t          *testing.T
	attachment *v1alpha1.NVMeVolumeAttachment
}

// newLeg returns a holder's client, and a leg with its storage node.
func newLeg(t *testing.T) (*Client, record.Leg, storageNode) {
	a := &v1alpha1.NVMeVolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Namespace: server.Namespace(t), Name: "leg"},
		Spec: v1alpha1.NVMeVolumeAttachmentSpec{
			VolumeRef:  v1alpha1.VolumeReference{Kind: v1alpha1.KindNVMePartition, Namespace: "x", Name: "pvc-1", UID: "1"},
			TargetNode: "storage", NodeID: "holder", HostNQN: identity.HostNQN("holder"), AttachmentID: "22222222-2222-4222-8222-222222222222",
		},
	}
	must(t, server.Client().Create(t.Context(), a))
	c, err := NewClient(server.Config(), server.Scheme(), a.Namespace, "holder")
	must(t, err)
	leg := record.Leg{Name: "replica", AttachmentID: a.Spec.AttachmentID, Attachment: formatonce.AttachmentRef{Namespace: a.Namespace, Name: a.Name}}
	return c, leg, storageNode{t, a}
}

func (n storageNode) awaitQuestion() {
	n.t.Helper()
	must(n.t, async.Poll(n.t.Context(), func() (bool, error) {
		n.attachment.Status = v1alpha1.NVMeVolumeAttachmentStatus{}
		err := server.Client().Get(n.t.Context(), client.ObjectKeyFromObject(n.attachment), n.attachment)
		return n.attachment.Status.HolesRequest != "", err
	}))
}

func (n storageNode) write() {
	n.t.Helper()
	must(n.t, server.Client().Status().Update(n.t.Context(), n.attachment))
}

type answer struct {
	holes v1alpha1.Holes
	err   error
}

func askForHoles(t *testing.T, c *Client, leg record.Leg) <-chan answer {
	answered := make(chan answer, 1)
	go func() {
		holes, err := c.Holes(t.Context(), leg, "")
		answered <- answer{holes, err}
	}()
	return answered
}

func TestAQuestionIsRepeatedUntilItHasItsAnswer(t *testing.T) {
	c, leg, node := newLeg(t)
	answered := askForHoles(t, c, leg)
	node.awaitQuestion()
	node.attachment.Status.HolesRequest = "" // an earlier job removes its own question
	node.write()

	node.awaitQuestion()
	node.attachment.Status.Holes = &v1alpha1.Holes{Request: "an earlier one"}
	node.write()
	want := v1alpha1.Holes{Request: node.attachment.Status.HolesRequest, Ranges: []v1alpha1.ByteRange{{Offset: 4096, Length: 4096}}}
	node.attachment.Status.Holes = want.DeepCopy()
	node.write()
	if got := <-answered; got.err != nil || !reflect.DeepEqual(got.holes, want) {
		t.Errorf("the answer is %+v", got)
	}
}

func TestAQuestionEndsWithItsAttachment(t *testing.T) {
	c, leg, node := newLeg(t)
	answered := askForHoles(t, c, leg)
	node.awaitQuestion()
	must(t, server.Client().Delete(t.Context(), node.attachment))
	if got := <-answered; !errors.Is(got.err, legs.ErrChanged) {
		t.Errorf("the answer is %+v", got)
	}
}
