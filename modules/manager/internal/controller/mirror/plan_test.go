package mirror

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const size = 8 << 20

var start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// given returns the plan of a volume whose replicas a, b and so on have these states. Each is exported by the node of its name.
func given(states ...v1alpha1.ReplicaState) *plan {
	ids := 0
	p := &plan{
		VolumeMirror: &v1alpha1.VolumeMirror{
			ObjectMeta: metav1.ObjectMeta{Name: "pvc", UID: "00000000-0000-4000-8000-000000000001"},
			Spec:       v1alpha1.VolumeMirrorSpec{Replicas: 2, MinCurrentReplicas: 1, ReplaceAfterSeconds: 600, Partition: &v1alpha1.NVMePartitionSpec{Size: size}},
			Status:     v1alpha1.VolumeMirrorStatus{Size: size, NetworkDomain: "default"},
		},
		facts: map[string]facts{}, now: start,
		newID:     func() string { ids++; return fmt.Sprint("id-", ids) },
		rebuilder: func(node string) *v1alpha1.MirrorHolder { return &v1alpha1.MirrorHolder{NodeID: node, ID: "rebuild"} },
		hasSlot:   func(slotRequest) bool { return true },
	}
	for i, state := range states {
		name := string(rune('a' + i))
		p.add(v1alpha1.Replica{Name: name}, state, "")
		p.export(name, name)
	}
	return p
}

func (p *plan) export(name, node string) {
	v := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID("uid-" + name)}, Spec: v1alpha1.NVMePartitionSpec{Size: size, NodeName: node}}
	v.Annotations = p.newReplica(cmp.Or(p.Status.Replica(name), &v1alpha1.Replica{}), "ns").GetAnnotations()
	v.Status.AllocatedCapacity, v.Status.Conditions = size, []metav1.Condition{{Type: v1alpha1.ConditionExported, Status: metav1.ConditionTrue}}
	p.facts[name] = facts{volume: v, domains: []v1alpha1.DomainName{"default"}}
}

func (p *plan) with(name string, change func(*facts)) {
	f := p.facts[name]
	change(&f)
	p.facts[name] = f
}

func (p *plan) silence(name string, silent bool) { p.with(name, func(f *facts) { f.silent = silent }) }

// grant does what the effects and the agents do for the attachments that the status asks for.
func (p *plan) grant() {
	p.decide()
	for _, r := range p.members() {
		if r.AttachmentID != "" {
			a := p.newAttachment(r, "ns")
			a.Status.ObservedAttachmentID, a.Status.Conditions = r.AttachmentID, []metav1.Condition{{Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionTrue}}
			p.with(r.Name, func(f *facts) { f.attachment = a })
		}
	}
	p.decide()
}

func (p *plan) publish() {
	p.SetHolder(&v1alpha1.MirrorHolder{NodeID: "pod", ID: "holder", Published: true}, p.now)
	p.Status.Open = true
	p.grant()
}

// expect decides, and compares the replicas, the holder and the reason of the condition Replicated.
func (p *plan) expect(t *testing.T, want string) {
	t.Helper()
	p.decide()
	var got []string
	for _, r := range p.Status.Replicas {
		got = append(got, strings.TrimPrefix(r.Node+"="+string(r.State), "="))
	}
	if h := p.Status.Holder; h != nil {
		got = append(got, "held by "+h.NodeID)
	}
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReplicated); c != nil {
		got = append(got, c.Reason)
	}
	if text := strings.Join(got, ", "); text != want {
		t.Fatalf("got %s; want %s", text, want)
	}
}

const current, stale = v1alpha1.ReplicaCurrent, v1alpha1.ReplicaStale

func TestCreation(t *testing.T) {
	for name, c := range map[string]struct {
		source      *v1alpha1.VolumeSource
		second, end string
	}{
		"empty replicas are equal": {nil, "Current", "a=Current, b=Current, Replicated"},
		"a copy has one that is current": {
			&v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: "s"}}, "Stale", "a=Current, b=Stale, held by a, Degraded",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := given()
			p.Status, p.Spec.Partition.Source = v1alpha1.VolumeMirrorStatus{}, c.source
			p.expect(t, "Current")
			if got := p.newReplica(&p.Status.Replicas[0], "ns").GetSource(); (got.Snapshot != nil) != (c.source != nil) {
				t.Errorf("the first replica has the source %+v", got)
			}
			p.export(p.Status.Replicas[0].Name, "a")
			p.expect(t, "a=Current, "+c.second)
			second := p.newReplica(&p.Status.Replicas[1], "ns").(*v1alpha1.NVMePartition)
			if p.IsCarved() || second.Spec.Source != nil || second.Spec.Topology.Requisite[0] != "default" {
				t.Errorf("the volume has %d bytes with one replica, and the second is %+v", p.Status.Size, second.Spec)
			}
			p.export(second.Name, "b")
			p.expect(t, c.end)
		})
	}
}

func TestReplacement(t *testing.T) {
	expired := func(t *testing.T) *plan {
		p := given(current, current)
		p.silence("b", true)
		p.expect(t, "a=Current, b=Current, Degraded")
		if p.now = p.now.Add(599 * time.Second); p.due != start.Add(10*time.Minute) {
			t.Errorf("the next reconcile is due at %s", p.due)
		}
		p.expect(t, "a=Current, b=Current, Degraded")
		p.now = p.now.Add(time.Second)
		p.expect(t, "a=Current, b=Current, Stale, Degraded")
		return p
	}
	t.Run("the old one goes when the new one is current", func(t *testing.T) {
		p := expired(t)
		name := p.Status.Replicas[2].Name
		p.export(name, "c")
		p.grant()
		p.expect(t, "a=Current, b=Current, c=Syncing, held by a, Rebuilding")
		p.Status.Replica(name).Set(current, "", p.now)
		p.expect(t, "a=Current, b=Removing, c=Current, Replicated")
	})
	t.Run("the new one goes when the old one is back first", func(t *testing.T) {
		p := expired(t)
		p.silence("b", false)
		p.expect(t, "a=Current, b=Current, Replicated")
	})
	t.Run("the new one has time to be created", func(t *testing.T) {
		p := expired(t)
		p.Spec.ReplaceAfterSeconds = 10
		name := p.Status.Replicas[2].Name
		p.export(name, "c")
		p.facts[name].volume.SetConditions(nil)
		p.decide()
		p.now = p.now.Add(replacementPatience - time.Second)
		p.expect(t, "a=Current, b=Current, c=Stale, Degraded")
		p.now = p.now.Add(time.Second)
		p.expect(t, "a=Current, b=Current, c=Removing, Stale, Degraded")
	})
	t.Run("nothing is replaced without a source", func(t *testing.T) {
		p := given(current, stale)
		p.silence("a", true)
		p.decide()
		p.now = p.now.Add(time.Hour)
		p.expect(t, "a=Current, b=Stale, Degraded")
	})
	t.Run("the last current replica stays listed when its object is gone", func(t *testing.T) {
		p := given(current, stale)
		p.rebuilder = func(string) *v1alpha1.MirrorHolder { return nil }
		p.decide()
		delete(p.facts, "a")
		p.expect(t, "a=Current, b=Stale, NoCurrentReplica")
	})
}

func TestRelease(t *testing.T) {
	releasing := func(states ...v1alpha1.ReplicaState) *plan {
		p := given(states...)
		p.rebuilder = func(string) *v1alpha1.MirrorHolder { return nil }
		p.publish()
		p.SetHolder(&v1alpha1.MirrorHolder{NodeID: "pod", ID: "holder", Published: true, Releasing: true}, p.now)
		return p
	}
	fence := func(p *plan, name string) { p.with(name, func(f *facts) { f.attachment = nil }) }
	t.Run("it waits for every current replica", func(t *testing.T) {
		p := releasing(current, current)
		fence(p, "a")
		p.expect(t, "a=Current, b=Current, held by pod, Replicated")
		fence(p, "b")
		p.expect(t, "a=Current, b=Current, Replicated")
	})
	t.Run("a silent replica becomes stale, once another is fenced", func(t *testing.T) {
		p := releasing(current, current)
		p.silence("b", true)
		p.expect(t, "a=Current, b=Current, held by pod, Degraded")
		fence(p, "a")
		p.expect(t, "a=Current, b=Stale, Degraded")
	})
	for open, want := range map[bool]string{false: "a=Current, b=Current, Replicated", true: "a=Current, b=Stale, held by a, Degraded"} {
		t.Run(fmt.Sprint("it returns, and the volume was left open: ", open), func(t *testing.T) {
			p := releasing(current, current)
			p.Status.Open, p.rebuilder = open, given().rebuilder
			p.silence("b", true)
			fence(p, "a")
			p.expect(t, "a=Current, b=Stale, Degraded")
			if p.silence("b", false); !open {
				p.expect(t, "a=Current, b=Stale, Degraded")
			}
			fence(p, "b")
			p.expect(t, want)
		})
	}
	t.Run("so does one whose agent cannot fence", func(t *testing.T) {
		p := releasing(current, current)
		fence(p, "a")
		a := p.facts["b"].attachment
		a.DeletionTimestamp, a.Annotations = &metav1.Time{Time: p.now}, nil
		p.expect(t, "a=Current, b=Current, held by pod, Replicated")
		p.now = p.now.Add(fencePatience)
		p.expect(t, "a=Current, b=Stale, Degraded")
	})
	t.Run("the last current replica must be fenced", func(t *testing.T) {
		p := releasing(current, stale)
		fence(p, "b")
		p.silence("a", true)
		p.now = p.now.Add(time.Hour)
		p.expect(t, "a=Current, b=Stale, held by pod, Degraded")
	})
}

func TestRebuildWaits(t *testing.T) {
	for name, hinder := range map[string]func(*plan){
		"for a slot":            func(p *plan) { p.hasSlot = func(slotRequest) bool { return false } },
		"for a snapshot":        func(p *plan) { p.with("b", func(f *facts) { f.beingCopied = true }) },
		"after a failed one":    func(p *plan) { p.Status.Replica("b").FailedRebuilds = 1 },
		"for the silent source": func(p *plan) { p.silence("a", true) },
	} {
		t.Run(name, func(t *testing.T) {
			p := given(current, stale)
			hinder(p)
			p.publish()
			p.expect(t, "a=Current, b=Stale, held by pod, Degraded")
			p.hasSlot, p.now = func(slotRequest) bool { return true }, p.now.Add(firstPause)
			p.with("b", func(f *facts) { f.beingCopied = false })
			p.silence("a", false)
			p.expect(t, "a=Current, b=Syncing, held by pod, Rebuilding")
		})
	}
}

func TestARebuildThatPodsWaitForNeedsNoSlot(t *testing.T) {
	p := given(current, stale)
	p.Spec.MinCurrentReplicas, p.hasSlot = 2, func(slotRequest) bool { return false }
	p.publish()
	p.expect(t, "a=Current, b=Syncing, held by pod, TooFewReplicas")
}

func TestAReplicaWhoseAgentCannotFenceIsReplaced(t *testing.T) {
	p := given(current, current)
	p.publish()
	p.Status.Replica("b").Set(stale, "its drive hangs", p.now)
	p.facts["b"].attachment.DeletionTimestamp = &metav1.Time{Time: p.now}
	p.now = p.now.Add(fencePatience)
	p.expect(t, "a=Current, b=Stale, held by pod, Degraded")
	p.now = p.now.Add(10 * time.Minute)
	p.expect(t, "a=Current, b=Stale, Stale, held by pod, Degraded")
}

func TestAnAttachmentThatHasEndedIsNeverCreatedAgain(t *testing.T) {
	p := given(current, current)
	p.publish()
	before := p.Status.Replica("b").AttachmentID
	p.with("b", func(f *facts) { f.attachment = nil })
	if p.decide(); p.Status.Replica("b").AttachmentID == before || p.Status.Replica("b").Granted {
		t.Errorf("the replica is %+v", p.Status.Replica("b"))
	}
}

func TestRestoredReplicasAreNotTrusted(t *testing.T) {
	p := given(current, current)
	v1alpha1.SetHandle(p.VolumeMirror, v1alpha1.HandleOf(p.VolumeMirror))
	p.UID, p.Status = "another", v1alpha1.VolumeMirrorStatus{}
	p.expect(t, "a=Stale, b=Stale, NoCurrentReplica")
	if effects := p.effects("ns"); len(effects) > 0 {
		t.Errorf("%d objects are changed", len(effects))
	}
	p.Status.Replica("b").Set(current, "", p.now)
	p.expect(t, "a=Stale, b=Current, held by b, Degraded")
}

func TestExpansion(t *testing.T) {
	grow := func(p *plan, name string) {
		p.facts[name].volume.(*v1alpha1.NVMePartition).Status.AllocatedCapacity = 2 * size
	}
	for name, c := range map[string]struct {
		then func(*plan)
		want string
		size int64
	}{
		"it waits for every current replica": {func(*plan) {}, "a=Current, b=Current, Replicated", size},
		"it ends when all have grown":        {func(p *plan) { grow(p, "b") }, "a=Current, b=Current, Replicated", 2 * size},
		"it leaves a silent one behind":      {func(p *plan) { p.silence("b", true) }, "a=Current, b=Stale, Degraded", 2 * size},
		"but not under a pod":                {func(p *plan) { p.publish(); p.silence("b", true) }, "a=Current, b=Current, held by pod, Degraded", size},
	} {
		t.Run(name, func(t *testing.T) {
			p := given(current, current)
			p.SetSize(2 * size)
			grow(p, "a")
			c.then(p)
			if p.expect(t, c.want); p.Status.Size != c.size {
				t.Errorf("the volume has %d bytes, want %d", p.Status.Size, c.size)
			}
		})
	}
}

func TestDeletionDoesNotWaitForASilentNode(t *testing.T) {
	p := given(current, current)
	p.silence("b", true)
	p.DeletionTimestamp = &metav1.Time{Time: p.now}
	p.expect(t, "a=Removing, b=Removing")
	for _, f := range p.facts {
		f.volume.SetDeletionTimestamp(p.DeletionTimestamp)
	}
	p.expect(t, "")
}
