package policy

import (
	"errors"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// mirrorOf returns an object with Current replicas of these names, each on the node of its name, and their members, which all work.
func mirrorOf(names ...string) (*v1alpha1.VolumeMirror, []Member) {
	o := &v1alpha1.VolumeMirror{Spec: v1alpha1.VolumeMirrorSpec{Replicas: int32(len(names)), MinCurrentReplicas: 1}}
	o.Status.Holder = &v1alpha1.MirrorHolder{NodeID: "pod", ID: "holder", Published: true}
	var members []Member
	for _, name := range names {
		o.Status.Replicas = append(o.Status.Replicas, v1alpha1.Replica{Name: name, UID: types.UID(name), Node: name, State: v1alpha1.ReplicaCurrent, AttachmentID: name})
		members = append(members, Member{Leg: record.Leg{Name: name, UID: name, Node: name, AttachmentID: name}, Queue: devmapper.Device{Name: name}})
	}
	return o, members
}

func legsOf(members []Member) (all []record.Leg) {
	for _, m := range members {
		all = append(all, m.Leg)
	}
	return all
}

func joined(all []record.Leg) string { return strings.Join(record.Names(all), "") }

var errLinkLost = errors.New("its connection is lost")

func TestWhichMembersStay(t *testing.T) {
	type object = *v1alpha1.VolumeMirror
	for name, c := range map[string]struct {
		// change gets an object with the replicas a, b and c, and their members.
		change    func(o object, a, b, c *Member)
		goingDown string
		keep      string
		newMirror bool
	}{
		"all work":               {change: func(object, *Member, *Member, *Member) {}, keep: "abc"},
		"one is away":            {change: func(_ object, a, _, _ *Member) { a.Away = errLinkLost }, keep: "bc"},
		"one has failed a read":  {change: func(_ object, _, b, _ *Member) { b.Health = devmapper.FailedRead }, keep: "ac"},
		"one has lost its cache": {change: func(_ object, a, _, _ *Member) { a.Lost = "it has lost its cache" }, keep: "bc"},
		"one has a new attachment": {
			change: func(o object, _, _, _ *Member) { o.Status.Replica("c").AttachmentID = "new" }, keep: "ab",
		},
		"all are away, so all stay": {
			change: func(_ object, a, b, c *Member) { a.Away, b.Away, c.Away = errLinkLost, errLinkLost, errLinkLost }, keep: "abc",
		},
		"all are lost": {
			change: func(_ object, a, b, c *Member) { a.Lost, b.Lost, c.Lost = "ended", "ended", "ended" }, keep: "",
		},
		"a failed read is better than a failed write": {
			change: func(_ object, a, b, c *Member) {
				a.Health, b.Health, c.Away = devmapper.FailedWrite, devmapper.FailedRead, errLinkLost
			},
			keep: "b", newMirror: true,
		},
		"one that is away may still take a failed write": {
			change: func(_ object, a, b, c *Member) {
				a.Health, b.Health, c.Away = devmapper.FailedWrite, devmapper.FailedWrite, errLinkLost
			},
			keep: "abc",
		},
		"all have failed a write": {
			change: func(_ object, a, b, c *Member) {
				a.Health, b.Health, c.Health = devmapper.FailedWrite, devmapper.FailedWrite, devmapper.FailedWrite
			},
			keep: "a", newMirror: true,
		},
		"one leaves": {
			change: func(o object, _, _, _ *Member) { o.Spec.Replicas, o.Status.Replica("a").Leaving = 2, true }, keep: "bc",
		},
		"none leaves a volume that would be degraded": {
			change: func(o object, _, _, c *Member) {
				o.Spec.Replicas, o.Status.Replica("a").Leaving = 2, true
				c.Away = errLinkLost
			},
			keep: "ab",
		},
		"a node that goes down keeps one on another node": {
			change: func(object, *Member, *Member, *Member) {}, goingDown: "a", keep: "b",
		},
		"a node that goes down keeps its own if writes need it": {
			change: func(o object, _, _, c *Member) { o.Spec.MinCurrentReplicas, c.Away = 2, errLinkLost }, goingDown: "a", keep: "ab",
		},
	} {
		o, members := mirrorOf("a", "b", "c")
		c.change(o, &members[0], &members[1], &members[2])
		d := Decide(o, members, c.goingDown)
		if joined(d.Keep) != c.keep || d.NewMirror != c.newMirror || len(d.Keep)+len(d.Drop) != len(members) {
			t.Errorf("%s: it keeps %q and drops %d (new mirror: %t), want %q", name, joined(d.Keep), len(d.Drop), d.NewMirror, c.keep)
		}
	}
}

func TestOnlyTheReaderStaysAfterAFailedFlush(t *testing.T) {
	o, members := mirrorOf("a", "b")
	members[1].Away = errLinkLost
	if d := DecideDiverged(o, members, members[1]); joined(d.Keep) != "b" {
		t.Errorf("it keeps %q", joined(d.Keep))
	}
	o.Status.Replica("b").State = v1alpha1.ReplicaStale
	if d := DecideDiverged(o, members, members[1]); len(d.Keep) > 0 {
		t.Errorf("without the reader it keeps %q", joined(d.Keep))
	}
}
