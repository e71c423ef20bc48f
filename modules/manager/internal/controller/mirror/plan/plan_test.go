package plan_test

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

const (
	size    = mirrortest.Size
	current = v1alpha1.ReplicaCurrent
	stale   = v1alpha1.ReplicaStale
)

func TestCreation(t *testing.T) {
	for name, c := range map[string]struct {
		from        *v1alpha1.VolumeSource
		second, end string
	}{
		"empty replicas are equal": {nil, "Current", "a=Current, b=Current, Replicated"},
		"a copy has one that is current": {
			&v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: "s"}}, "Stale", "a=Current, b=Stale, held by a, Degraded",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := mirrortest.New()
			p.Mirror.Status = v1alpha1.VolumeMirrorStatus{}
			p.Mirror.Spec.Partition.Source = c.from
			p.Expect(t, "Current")
			if got := p.NewReplica(p.Mirror.Status.Replicas[0].Name).GetSource(); (got.Snapshot != nil) != (c.from != nil) {
				t.Errorf("the first replica has the source %+v", got)
			}
			p.Export(p.Mirror.Status.Replicas[0].Name, "a")
			p.Expect(t, "a=Current, "+c.second)
			second := p.NewReplica(p.Mirror.Status.Replicas[1].Name).(*v1alpha1.NVMePartition)
			if p.Mirror.IsCarved() || second.Spec.Source != nil || second.Spec.Topology.Requisite[0] != "default" {
				t.Errorf("the volume has %d bytes with one replica, and the second is %+v", p.Mirror.Status.Size, second.Spec)
			}
			p.Export(second.Name, "b")
			p.Expect(t, c.end)
		})
	}
}

func TestReplacement(t *testing.T) {
	expired := func(t *testing.T) *mirrortest.Fixture {
		p := mirrortest.New(current, current)
		p.Silence("b", true)
		p.Expect(t, "a=Current, b=Current, Degraded")
		p.Advance(599 * time.Second)
		if p.Result.RequeueAt != mirrortest.Start.Add(10*time.Minute) {
			t.Errorf("the next reconcile is due at %s", p.Result.RequeueAt)
		}
		p.Expect(t, "a=Current, b=Current, Degraded")
		p.Advance(time.Second)
		p.Expect(t, "a=Current, b=Current, Stale, Degraded")
		return p
	}
	t.Run("the old one goes when the new one is current", func(t *testing.T) {
		p := expired(t)
		name := p.Mirror.Status.Replicas[2].Name
		p.Export(name, "c")
		p.Grant()
		p.Expect(t, "a=Current, b=Current, c=Syncing, held by a, Rebuilding")
		p.SetState(name, current)
		p.Expect(t, "a=Current, b=Removing, c=Current, Replicated")
	})
	t.Run("the new one goes when the old one is back first", func(t *testing.T) {
		p := expired(t)
		p.Silence("b", false)
		p.Expect(t, "a=Current, b=Current, Replicated")
	})
	t.Run("the new one has time to be created", func(t *testing.T) {
		p := expired(t)
		p.Mirror.Spec.ReplaceAfterSeconds = 10
		name := p.Mirror.Status.Replicas[2].Name
		p.Export(name, "c")
		p.Volume.Facts[name].Object.SetConditions(nil)
		p.Decide()
		p.Advance(view.MinReplacementTimeout - time.Second)
		p.Expect(t, "a=Current, b=Current, c=Stale, Degraded")
		p.Advance(time.Second)
		p.Expect(t, "a=Current, b=Current, c=Removing, Stale, Degraded")
	})
	t.Run("nothing is replaced without a source", func(t *testing.T) {
		p := mirrortest.New(current, stale)
		p.Silence("a", true)
		p.Decide()
		p.Advance(time.Hour)
		p.Expect(t, "a=Current, b=Stale, Degraded")
	})
	t.Run("the last current replica stays listed when its object is gone", func(t *testing.T) {
		p := mirrortest.New(current, stale)
		p.Cluster.Rebuilder = mirrortest.NoRebuilder
		p.Decide()
		delete(p.Volume.Facts, "a")
		p.Expect(t, "a=Current, b=Stale, NoCurrentReplica")
	})
}

func TestRelease(t *testing.T) {
	releasing := func(states ...v1alpha1.ReplicaState) *mirrortest.Fixture {
		p := mirrortest.New(states...)
		p.Cluster.Rebuilder = mirrortest.NoRebuilder
		p.Publish()
		p.Mirror.SetHolder(&v1alpha1.MirrorHolder{NodeID: "pod", ID: "holder", Published: true, Releasing: true}, p.Volume.Now)
		return p
	}
	fence := func(p *mirrortest.Fixture, name string) { p.With(name, func(f *view.Facts) { f.Attachment = nil }) }
	t.Run("it waits for every current replica", func(t *testing.T) {
		p := releasing(current, current)
		fence(p, "a")
		p.Expect(t, "a=Current, b=Current, held by pod, Replicated")
		fence(p, "b")
		p.Expect(t, "a=Current, b=Current, Replicated")
	})
	t.Run("a silent replica becomes stale, once another is fenced", func(t *testing.T) {
		p := releasing(current, current)
		p.Silence("b", true)
		p.Expect(t, "a=Current, b=Current, held by pod, Degraded")
		fence(p, "a")
		p.Expect(t, "a=Current, b=Stale, Degraded")
	})
	for open, want := range map[bool]string{false: "a=Current, b=Current, Replicated", true: "a=Current, b=Stale, held by a, Degraded"} {
		t.Run(fmt.Sprint("it returns, and the volume was left open: ", open), func(t *testing.T) {
			p := releasing(current, current)
			p.Mirror.Status.Open = open
			p.Cluster.Rebuilder = mirrortest.AnyRebuilder
			p.Silence("b", true)
			fence(p, "a")
			p.Expect(t, "a=Current, b=Stale, Degraded")
			p.Silence("b", false)
			if !open {
				p.Expect(t, "a=Current, b=Stale, Degraded")
			}
			fence(p, "b")
			p.Expect(t, want)
		})
	}
	t.Run("so does one whose agent cannot fence", func(t *testing.T) {
		p := releasing(current, current)
		fence(p, "a")
		a := p.Volume.Facts["b"].Attachment
		a.DeletionTimestamp = &metav1.Time{Time: p.Volume.Now}
		a.Annotations = nil
		p.Expect(t, "a=Current, b=Current, held by pod, Replicated")
		p.Advance(view.FenceTimeout)
		p.Expect(t, "a=Current, b=Stale, Degraded")
	})
	t.Run("the last current replica must be fenced", func(t *testing.T) {
		p := releasing(current, stale)
		fence(p, "b")
		p.Silence("a", true)
		p.Advance(time.Hour)
		p.Expect(t, "a=Current, b=Stale, held by pod, Degraded")
	})
}

func TestRebuildWaits(t *testing.T) {
	for name, hinder := range map[string]func(*mirrortest.Fixture){
		"for a slot":            func(p *mirrortest.Fixture) { p.Cluster.HasSlot = mirrortest.NoSlot },
		"for a snapshot":        func(p *mirrortest.Fixture) { p.With("b", func(f *view.Facts) { f.BeingCopied = true }) },
		"after a failed one":    func(p *mirrortest.Fixture) { p.Mirror.Status.Replica("b").FailedRebuilds = 1 },
		"for the silent source": func(p *mirrortest.Fixture) { p.Silence("a", true) },
	} {
		t.Run(name, func(t *testing.T) {
			p := mirrortest.New(current, stale)
			hinder(p)
			p.Publish()
			p.Expect(t, "a=Current, b=Stale, held by pod, Degraded")
			p.Cluster.HasSlot = mirrortest.AnySlot
			p.Advance(view.FirstBackoff)
			p.With("b", func(f *view.Facts) { f.BeingCopied = false })
			p.Silence("a", false)
			p.Expect(t, "a=Current, b=Syncing, held by pod, Rebuilding")
		})
	}
}

func TestARebuildThatPodsWaitForNeedsNoSlot(t *testing.T) {
	p := mirrortest.New(current, stale)
	p.Mirror.Spec.MinCurrentReplicas = 2
	p.Cluster.HasSlot = mirrortest.NoSlot
	p.Publish()
	p.Expect(t, "a=Current, b=Syncing, held by pod, TooFewReplicas")
}

func TestAReplicaWhoseAgentCannotFenceIsReplaced(t *testing.T) {
	p := mirrortest.New(current, current)
	p.Publish()
	p.Mirror.Status.Replica("b").Set(stale, "its drive hangs", p.Volume.Now)
	p.Volume.Facts["b"].Attachment.DeletionTimestamp = &metav1.Time{Time: p.Volume.Now}
	p.Advance(view.FenceTimeout)
	p.Expect(t, "a=Current, b=Stale, held by pod, Degraded")
	p.Advance(10 * time.Minute)
	p.Expect(t, "a=Current, b=Stale, Stale, held by pod, Degraded")
}

func TestAnAttachmentThatHasEndedIsNeverCreatedAgain(t *testing.T) {
	p := mirrortest.New(current, current)
	p.Publish()
	before := p.Mirror.Status.Replica("b").AttachmentID
	p.With("b", func(f *view.Facts) { f.Attachment = nil })
	p.Decide()
	if p.Mirror.Status.Replica("b").AttachmentID == before || p.Mirror.Status.Replica("b").Granted {
		t.Errorf("the replica is %+v", p.Mirror.Status.Replica("b"))
	}
}

func TestRestoredReplicasAreNotTrusted(t *testing.T) {
	p := mirrortest.New(current, current)
	v1alpha1.SetHandle(p.Mirror, v1alpha1.HandleOf(p.Mirror))
	p.Mirror.UID = "another"
	p.Mirror.Status = v1alpha1.VolumeMirrorStatus{}
	p.Expect(t, "a=Stale, b=Stale, NoCurrentReplica")
	if effects := p.Changes(); len(effects) > 0 {
		t.Errorf("%d objects are changed", len(effects))
	}
	p.SetState("b", current)
	p.Expect(t, "a=Stale, b=Current, held by b, Degraded")
}

func TestExpansion(t *testing.T) {
	grow := func(p *mirrortest.Fixture, name string) {
		p.Volume.Facts[name].Object.(*v1alpha1.NVMePartition).Status.AllocatedCapacity = 2 * size
	}
	silenceUnderPod := func(p *mirrortest.Fixture) {
		p.Publish()
		p.Silence("b", true)
	}
	for name, c := range map[string]struct {
		then func(*mirrortest.Fixture)
		want string
		size int64
	}{
		"it waits for every current replica": {func(*mirrortest.Fixture) {}, "a=Current, b=Current, Replicated", size},
		"it ends when all have grown":        {func(p *mirrortest.Fixture) { grow(p, "b") }, "a=Current, b=Current, Replicated", 2 * size},
		"it leaves a silent one behind":      {func(p *mirrortest.Fixture) { p.Silence("b", true) }, "a=Current, b=Stale, Degraded", 2 * size},
		"but not under a pod":                {silenceUnderPod, "a=Current, b=Current, held by pod, Degraded", size},
	} {
		t.Run(name, func(t *testing.T) {
			p := mirrortest.New(current, current)
			p.Mirror.SetSize(2 * size)
			grow(p, "a")
			c.then(p)
			p.Expect(t, c.want)
			if p.Mirror.Status.Size != c.size {
				t.Errorf("the volume has %d bytes, want %d", p.Mirror.Status.Size, c.size)
			}
		})
	}
}

func TestDeletionDoesNotWaitForASilentNode(t *testing.T) {
	p := mirrortest.New(current, current)
	p.Silence("b", true)
	p.Mirror.DeletionTimestamp = &metav1.Time{Time: p.Volume.Now}
	p.Expect(t, "a=Removing, b=Removing")
	for _, f := range p.Volume.Facts {
		f.Object.SetDeletionTimestamp(p.Mirror.DeletionTimestamp)
	}
	p.Expect(t, "")
}
