package plan_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// relaying returns a volume that the node "pod" relays to the node "second".
func relaying() *mirrortest.Fixture {
	p := mirrortest.New(current, current)
	p.Publish()
	p.Mirror.Status.SecondNode = &v1alpha1.MirrorHolder{NodeID: "second", ID: "other", Published: true}
	p.Mirror.Status.RelayRequest = &v1alpha1.RelayRequest{ID: "request", Connected: true}
	p.Mirror.Status.Relay = &v1alpha1.Relay{ID: "request"}
	return p
}

func fence(p *mirrortest.Fixture) {
	for name := range p.Volume.Facts {
		p.With(name, func(f *view.Facts) { f.Attachment = nil })
	}
}

// wantUsers decides, and compares holder and second node. A node that is being released has a minus before its name.
func wantUsers(t *testing.T, p *mirrortest.Fixture, want ...string) {
	t.Helper()
	p.Decide()
	var got []string
	for _, user := range []*v1alpha1.MirrorHolder{p.Mirror.Status.Holder, p.Mirror.Status.SecondNode} {
		switch {
		case user == nil:
		case user.Releasing:
			got = append(got, "-"+user.NodeID)
		default:
			got = append(got, user.NodeID)
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("the volume is used by %v, want %v", got, want)
	}
}

func TestTheHolderYields(t *testing.T) {
	type status = v1alpha1.VolumeMirrorStatus
	for name, c := range map[string]struct {
		change       func(*status)
		lost, yields bool
	}{
		"not while it relays":                {func(*status) {}, false, false},
		"after its unstage":                  {func(s *status) { s.Unstaged, s.Relay = true, nil }, false, true},
		"not to a node that has not staged":  {func(s *status) { s.Unstaged, s.Relay, s.RelayRequest = true, nil, nil }, false, false},
		"not to a node that leaves":          {func(s *status) { s.Unstaged, s.SecondNode.Releasing = true, true }, false, false},
		"not if only Kubernetes has lost it": {func(*status) {}, true, false},
		"not if only the second node has":    {func(s *status) { s.RelayRequest.Lost = true }, false, false},
		"if both have":                       {func(s *status) { s.RelayRequest.Lost = true }, true, true},
		"not to a node that only arrives":    {func(s *status) { s.RelayRequest.Connected = false }, true, false},
		"if it is lost before it has opened": {func(s *status) { s.RelayRequest.Connected, s.Relay, s.Open = false, nil, false }, true, true},
	} {
		p := relaying()
		c.change(&p.Mirror.Status)
		if c.lost {
			p.Volume.LostHolder = "pod"
		}
		if p.Decide(); p.Mirror.Status.Holder.Yields != c.yields {
			t.Errorf("%s: the holder is %+v", name, p.Mirror.Status.Holder)
		}
	}
}

func TestTheNodesChangePlacesOnlyAfterTheFence(t *testing.T) {
	p := relaying()
	p.Mirror.Status.Unstaged, p.Mirror.Status.Open = true, false
	wantUsers(t, p, "-pod", "second")
	wantUsers(t, p, "-pod", "second")
	fence(p)
	wantUsers(t, p, "second", "pod")
	if s := p.Mirror.Status; s.Holder.ID != "other" || s.SecondNode.ID != "holder" || s.RelayRequest != nil || s.Relay != nil || s.Unstaged {
		t.Errorf("the status is %+v", s)
	}
	p.Grant()
	p.Expect(t, "a=Current, b=Current, held by second, Replicated")
}

func TestAHolderThatIsDetachedLeavesForGood(t *testing.T) {
	p := relaying()
	p.Mirror.Status.Holder.Releasing = true
	fence(p)
	wantUsers(t, p, "second")
}

func TestTheSecondNodeGoesOnlyWithoutARelay(t *testing.T) {
	t.Run("the holder ends it", func(t *testing.T) {
		p := relaying()
		p.Mirror.Status.SecondNode.Releasing = true
		wantUsers(t, p, "pod", "-second")
		p.Mirror.Status.Relay = nil
		wantUsers(t, p, "pod")
	})
	t.Run("the holder is fenced", func(t *testing.T) {
		p := relaying()
		p.Mirror.Status.SecondNode.Releasing, p.Mirror.Status.Holder.Releasing = true, true
		p.Mirror.SetHolder(p.Mirror.Status.Holder, p.Volume.Now)
		wantUsers(t, p, "-pod", "-second")
		fence(p)
		wantUsers(t, p)
	})
	t.Run("the holder was yielding to it", func(t *testing.T) {
		p := relaying()
		p.Mirror.Status.Unstaged = true
		p.Decide()
		p.Mirror.Status.SecondNode.Releasing = true
		fence(p)
		wantUsers(t, p, "pod")
	})
}

// overShared returns a new mirror over a volume that each of the nodes has attached by itself.
func overShared(nodes ...string) *mirrortest.Fixture {
	p := overAttached()
	p.With(p.Mirror.Name, func(f *view.Facts) {
		for _, node := range nodes {
			a := f.Attachment.DeepCopy()
			a.Name, a.Spec.NodeID = node, node
			a.Spec.AttachmentID, a.Status.ObservedAttachmentID = "of-"+node, "of-"+node
			f.Others = append(f.Others, a)
		}
		f.Attachment = nil
	})
	return p
}

func destroyed(p *mirrortest.Fixture) (names []string) {
	for _, change := range p.Changes() {
		if change.Action == objects.Destroy {
			names = append(names, change.Object.GetName())
		}
	}
	return names
}

func TestASharedVolumeIsCopiedOnlyWhenBothNodesWriteThroughTheMirror(t *testing.T) {
	p := overShared("pod", "second")
	wantUsers(t, p, "pod", "second")
	annotateOrigin(p)
	p.Decide()
	p.Export(p.Mirror.Status.Replicas[1].Name, "b")
	p.Mirror.Status.Open = true
	p.Decide()
	added, a := p.Mirror.Status.Replicas[1], p.Volume.Origin().Attachment.DeepCopy()
	a.Spec.AttachmentID, a.Status.ObservedAttachmentID = added.AttachmentID, added.AttachmentID
	p.With(added.Name, func(f *view.Facts) { f.Attachment = a })
	p.Expect(t, "a=Current, b=Stale, held by pod, Degraded")
	if names := destroyed(p); len(names) > 0 {
		t.Fatalf("%v is fenced while it has no relay", names)
	}
	p.Mirror.Status.RelayRequest = &v1alpha1.RelayRequest{ID: "request", Connected: true}
	if names := destroyed(p); !slices.Equal(names, []string{"second"}) {
		t.Fatalf("%v is fenced, want the direct attachment of the second node", names)
	}
	p.Volume.Origin().Others[0].DeletionTimestamp = &metav1.Time{Time: mirrortest.Start}
	p.Expect(t, "a=Current, b=Stale, held by pod, Degraded")
	p.With(p.Mirror.Name, func(f *view.Facts) { f.Others = nil })
	p.Expect(t, "a=Current, b=Syncing, held by pod, Rebuilding")
}

func TestASecondNodeWithoutARelayKeepsItsAttachmentAsTheHolder(t *testing.T) {
	p := overShared("pod", "second")
	p.Decide()
	p.Mirror.Status.Holder.Releasing = true
	p.Mirror.SetHolder(p.Mirror.Status.Holder, p.Volume.Now)
	fence(p)
	wantUsers(t, p, "second")
	if origin := p.Mirror.Status.Replicas[0]; origin.AttachmentID != "of-second" || !origin.Granted || len(destroyed(p)) > 0 {
		t.Errorf("the origin is %+v, and %v is fenced", origin, destroyed(p))
	}
}

func TestAVolumeOfThreeNodesWaitsForItsMirror(t *testing.T) {
	p := overShared("pod", "second", "third")
	wantUsers(t, p)
	if len(p.Changes()) > 0 || !p.Mirror.AwaitsOrigin() {
		t.Errorf("it has the status %+v, and %d objects are changed", p.Mirror.Status, len(p.Changes()))
	}
}
