// Package mirrortest builds the volumes for the tests of package mirror and of the packages beside this one.
// It plays the agents and the holder in memory.
package mirrortest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/plan"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// Size is the size of a volume that New returns.
const Size = 8 << 20

// Namespace has the replicas and attachments.
const Namespace = "ns"

// Start is the time at which each Fixture begins.
var Start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// Fixture is a volume that a test changes and decides on.
type Fixture struct {
	Volume *view.Volume
	// Mirror is Volume.Mirror.
	Mirror *v1alpha1.VolumeMirror
	// Cluster begins with a slot for each rebuild, and with nodes that can all mirror.
	Cluster plan.Cluster
	// Result is the result of the last decision.
	Result plan.Result
}

// New returns a volume whose replicas a, b and so on have these states. Each is exported by the node of its name.
func New(states ...v1alpha1.ReplicaState) *Fixture {
	m := &v1alpha1.VolumeMirror{
		ObjectMeta: metav1.ObjectMeta{Name: "pvc", UID: "00000000-0000-4000-8000-000000000001"},
		Spec:       v1alpha1.VolumeMirrorSpec{Replicas: 2, MinCurrentReplicas: 1, ReplaceAfterSeconds: 600, Partition: &v1alpha1.NVMePartitionSpec{Size: Size}},
		Status:     v1alpha1.VolumeMirrorStatus{Size: Size, NetworkDomain: "default"},
	}
	ids := 0
	newID := func() string {
		ids++
		return fmt.Sprint("id-", ids)
	}
	f := &Fixture{
		Volume:  &view.Volume{Mirror: m, Facts: map[string]view.Facts{}, Now: Start},
		Mirror:  m,
		Cluster: plan.Cluster{NewID: newID, Rebuilder: AnyRebuilder, HasSlot: AnySlot, RefusesMove: AnyMove},
	}
	for i, state := range states {
		name := string(rune('a' + i))
		f.Add(name, state)
		f.Export(name, name)
	}
	return f
}

// AnyRebuilder is the plan.Cluster.Rebuilder of a cluster whose nodes can all mirror.
func AnyRebuilder(node string) (*v1alpha1.MirrorHolder, bool) {
	return &v1alpha1.MirrorHolder{NodeID: node, ID: "rebuild"}, true
}

// NoRebuilder is the plan.Cluster.Rebuilder of a cluster whose nodes cannot mirror.
func NoRebuilder(string) (*v1alpha1.MirrorHolder, bool) { return nil, false }

// AnyMove is the plan.Cluster.RefusesMove of a cluster whose nodes all have capacity.
func AnyMove(view.Replica, string) string { return "" }

// AnySlot is the plan.Cluster.HasSlot of a cluster without other rebuilds.
func AnySlot(plan.SlotRequest) bool { return true }

// NoSlot is the plan.Cluster.HasSlot of a cluster whose slots are all taken.
func NoSlot(plan.SlotRequest) bool { return false }

// Replica returns a replica that the status lists. For any other name it returns one that has only that name.
func (f *Fixture) Replica(name string) view.Replica {
	if r, listed := f.Volume.Replica(name); listed {
		return r
	}
	return view.Replica{Volume: f.Volume, Status: &v1alpha1.Replica{Name: name}}
}

// Partition returns the object of a replica.
func (f *Fixture) Partition(name string) *v1alpha1.NVMePartition {
	return f.Volume.Facts[name].Object.(*v1alpha1.NVMePartition)
}

// NewReplica returns the object that would be created for a replica.
func (f *Fixture) NewReplica(name string) v1alpha1.Slice {
	return objects.NewReplica(f.Replica(name), Namespace)
}

// Changes returns what would make the objects follow the status.
func (f *Fixture) Changes() []objects.Change {
	return objects.Changes(f.Volume, Namespace)
}

// Add lists a replica that has no object yet.
func (f *Fixture) Add(name string, state v1alpha1.ReplicaState) {
	f.Mirror.Status.Replicas = append(f.Mirror.Status.Replicas, v1alpha1.Replica{Name: name})
	f.SetState(name, state)
}

// SetState records the state of a replica, as a holder or an administrator does.
func (f *Fixture) SetState(name string, state v1alpha1.ReplicaState) {
	f.Mirror.Status.Replica(name).Set(state, "", f.Volume.Now)
}

// Export gives a replica an object that a node exports.
func (f *Fixture) Export(name, node string) {
	object := &v1alpha1.NVMePartition{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID("uid-" + name), Annotations: f.NewReplica(name).GetAnnotations()},
		Spec:       v1alpha1.NVMePartitionSpec{Size: Size, NodeName: node},
	}
	object.Status.AllocatedCapacity = Size
	object.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionExported, Status: metav1.ConditionTrue}}
	f.Volume.Facts[name] = view.Facts{Object: object, Domains: []v1alpha1.DomainName{"default"}}
}

// With changes the facts of a replica.
func (f *Fixture) With(name string, change func(*view.Facts)) {
	facts := f.Volume.Facts[name]
	change(&facts)
	f.Volume.Facts[name] = facts
}

// Silence sets whether the storage node of a replica is silent.
func (f *Fixture) Silence(name string, silent bool) {
	f.With(name, func(facts *view.Facts) { facts.Silent = silent })
}

// Reach sets the network domains that reach the storage node of a replica.
func (f *Fixture) Reach(name string, from ...v1alpha1.DomainName) {
	f.With(name, func(facts *view.Facts) { facts.Domains = from })
}

// Advance moves the clock.
func (f *Fixture) Advance(d time.Duration) {
	f.Volume.Now = f.Volume.Now.Add(d)
}

// Decide brings the status up to date.
func (f *Fixture) Decide() {
	f.Result = plan.Decide(f.Volume, f.Cluster)
}

// Grant does what the effects and the agents do for the attachments that the status asks for.
func (f *Fixture) Grant() {
	f.Decide()
	for _, r := range f.Volume.NotRemoving() {
		if r.Status.AttachmentID == "" {
			continue
		}
		a := objects.NewAttachment(r, Namespace)
		a.CreationTimestamp = metav1.NewTime(f.Volume.Now)
		if earlier := r.Facts().Attachment; earlier != nil && earlier.Spec.AttachmentID == a.Spec.AttachmentID {
			a.CreationTimestamp = earlier.CreationTimestamp
		}
		a.Status.ObservedAttachmentID = r.Status.AttachmentID
		a.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionTrue}}
		f.With(r.Status.Name, func(facts *view.Facts) { facts.Attachment = a })
	}
	f.Decide()
}

// Publish gives the volume to the node "pod", which opens it.
func (f *Fixture) Publish() {
	f.Mirror.SetHolder(&v1alpha1.MirrorHolder{NodeID: "pod", ID: "holder", Published: true}, f.Volume.Now)
	f.Mirror.Status.Open = true
	f.Grant()
}

// Expect decides, and compares the replicas, the holder and the reason of the condition Replicated.
func (f *Fixture) Expect(t *testing.T, want string) {
	t.Helper()
	f.Decide()
	var got []string
	for _, r := range f.Mirror.Status.Replicas {
		got = append(got, strings.TrimPrefix(r.Node+"="+string(r.State), "="))
	}
	if holder := f.Mirror.Status.Holder; holder != nil {
		got = append(got, "held by "+holder.NodeID)
	}
	if c := meta.FindStatusCondition(f.Mirror.Status.Conditions, v1alpha1.ConditionReplicated); c != nil {
		got = append(got, c.Reason)
	}
	if text := strings.Join(got, ", "); text != want {
		t.Fatalf("got %s; want %s", text, want)
	}
}

// ExpectExported decides, and compares the reason of the condition Exported and the size.
func (f *Fixture) ExpectExported(t *testing.T, reason string, bytes int64) {
	t.Helper()
	f.Decide()
	c := meta.FindStatusCondition(f.Mirror.Status.Conditions, v1alpha1.ConditionExported)
	if c.Reason != reason || f.Mirror.Status.Size != bytes {
		t.Fatalf("it has %d bytes and %+v; want %d and %s", f.Mirror.Status.Size, c, bytes, reason)
	}
}

// ExpectMigrating compares the reason of the condition Migrating, without deciding.
func (f *Fixture) ExpectMigrating(t *testing.T, reason string) {
	t.Helper()
	c := meta.FindStatusCondition(f.Mirror.Status.Conditions, v1alpha1.ConditionMigrating)
	if c == nil || c.Reason != reason {
		t.Fatalf("condition Migrating is %+v, want %s", c, reason)
	}
}
