// Package scenario runs the agent's reconcilers by hand against a fake node and a fake API server. It
// has the steps and checks that the tests of several packages share. A check returns its findings.
package scenario

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/controller/attachment"
	"github.com/distort-io/distort/modules/agent/internal/controller/pool"
	"github.com/distort-io/distort/modules/agent/internal/controller/record"
	"github.com/distort-io/distort/modules/agent/internal/controller/report"
	"github.com/distort-io/distort/modules/agent/internal/controller/snapshot"
	"github.com/distort-io/distort/modules/agent/internal/controller/volume"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/objects/objectstest"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

// Sizes and names of every World.
const (
	MiB        = 1 << 20
	DriveSize  = 1 << 30
	VolumeSize = 64 * MiB
	NodeName   = "storage-0"
	Serial     = "S3R1AL"
	Consumer   = "consumer-0"
)

// World is a storage node and an API server, both of which outlive the agents.
type World struct {
	T    *testing.T
	Node *agenttest.Node
	API  client.Client
	made int // objects that got a UID
	// restarts is true if it is SPDK that ends in a flow, and not the agent.
	Restarts bool
}

// NewWorld returns a world with the kernel target and a claimed drive.
func NewWorld(t *testing.T, objects ...client.Object) *World {
	t.Helper()
	return NewWorldOn(t, agenttest.NewNode(NodeName, Serial, DriveSize), objects...)
}

// NewSPDKWorld is a world whose volumes are SPDK's.
func NewSPDKWorld(t *testing.T, objects ...client.Object) *World {
	t.Helper()
	w := NewWorldOn(t, agenttest.NewSPDKNode(t, NodeName, Serial, DriveSize), objects...)
	t.Cleanup(w.Close)
	return w
}

// Close ends what runs on the node. No two changes of one object of SPDK's were in
// flight together.
func (w *World) Close() {
	w.T.Helper()
	if c := w.Node.Close(); len(c) > 0 {
		w.T.Errorf("changes of one object in flight together: %v", c)
	}
}

// NewWorldOn returns a world on this node.
func NewWorldOn(t *testing.T, node *agenttest.Node, objects ...client.Object) *World {
	t.Helper()
	return &World{T: t, Node: node, API: objectstest.NewAPI(t, append(objects, node.Device())...)}
}

// Create makes an object; one without a UID gets one that no other ever had, as
// at a real API server.
func (w *World) Create(o client.Object) {
	w.T.Helper()
	if o.GetUID() == "" {
		w.made++
		o.SetUID(agenttest.UID(fmt.Sprintf("object %d", w.made)))
	}
	if err := w.API.Create(w.T.Context(), o); err != nil {
		w.T.Fatal(err)
	}
}

// Delete deletes an object.
func (w *World) Delete(o client.Object) {
	w.T.Helper()
	if err := w.API.Delete(w.T.Context(), o); err != nil {
		w.T.Fatal(err)
	}
}

// Reload reads the object again; false when it is gone.
func (w *World) Reload(o client.Object) bool {
	w.T.Helper()
	err := w.API.Get(w.T.Context(), client.ObjectKeyFromObject(o), o)
	if client.IgnoreNotFound(err) != nil {
		w.T.Fatal(err)
	}
	return err == nil
}

// SetStatus changes an object's status as somebody else would.
func SetStatus[T client.Object](w *World, o T, change func(T)) {
	w.T.Helper()
	w.Reload(o)
	before := o.DeepCopyObject().(client.Object)
	change(o)
	if err := w.API.Status().Patch(w.T.Context(), o, client.MergeFrom(before)); err != nil {
		w.T.Fatal(err)
	}
}

// Agent is one life of the agent, whose queue the test runs.
type Agent struct {
	*agenttest.Process
	World     *World
	gate      *volume.Gate
	restore   *export.Restore
	Access    *attachment.Reconciler
	volumes   *volume.Reconciler
	Snapshots *snapshot.Reconciler
	Pools     *pool.Reporter
	Reporter  *report.Reporter
	Heartbeat *report.Heartbeat
	recorder  *events.FakeRecorder
}

// Boot makes an agent and starts it.
func (w *World) Boot() *Agent {
	w.T.Helper()
	a := w.NewAgent()
	a.Start()
	return a
}

// Start is what the agent does first: it restores the exports.
func (a *Agent) Start() {
	a.World.T.Helper()
	if err := a.restore.Start(context.Background()); err != nil {
		a.World.T.Fatal(err)
	}
}

// NewAgent returns an agent that has not restored its exports yet.
func (w *World) NewAgent() *Agent {
	w.T.Helper()
	p := w.Node.Boot(w.T, w.API)
	recorder := events.NewFakeRecorder(1000)
	gate := volume.NewGate()
	reporter, err := report.New(report.Config{
		Client: p.Client, NodeName: NodeName, Hardware: p.Hardware, Addresses: p.Endpoints, Media: p.Prober, Tables: drive.DriversIn(p.Drivers),
		Orphans: func() ([]string, bool) { return nil, true }, Unseen: func() string { return "" }, Ready: func() bool { return true }, TCPPort: 4420, RDMAPort: 4421,
		Now: func() time.Time { return now },
	})
	if err != nil {
		w.T.Fatal(err)
	}
	pools, err := pool.NewReporter(pool.Config{
		Client: p.Client, Recorder: recorder, NodeName: NodeName, ZFS: p.ZFS, Portals: p.Portals, Endpoints: p.Endpoints, Delay: noDelay,
		Now: func() time.Time { return now },
	})
	if err != nil {
		w.T.Fatal(err)
	}
	restore := export.NewRestore(p.Exporter, p.Drivers, w.Node.Placeholders())
	volumes, err := volume.New(volume.Config{
		Client: p.Client, Recorder: recorder, NodeName: NodeName, Drivers: p.Drivers, Exporter: p.Exporter, Samples: pools,
		Started: gate, Restored: restore.Done(), Delay: noDelay,
	})
	if err != nil {
		w.T.Fatal(err)
	}
	return &Agent{
		Process: p, World: w, gate: gate, restore: restore, recorder: recorder, Pools: pools, volumes: volumes,
		Snapshots: &snapshot.Reconciler{Client: p.Client, Recorder: recorder, NodeName: NodeName, Drivers: p.Drivers, Delay: noDelay},
		Access: &attachment.Reconciler{
			Client: p.Client, Recorder: recorder, NodeName: NodeName, Drivers: p.Drivers, Exporter: p.Exporter,
			Restored: restore.Done(), Delay: noDelay,
		},
		Reporter:  reporter,
		Heartbeat: &report.Heartbeat{Client: p.Client, NodeName: NodeName, Namespace: agenttest.Namespace, Now: func() time.Time { return now }},
	}
}

// Verifier compares exports with what they should be.
func (a *Agent) Verifier() *export.Verifier {
	return export.NewVerifier(a.Exporter, a.Drivers)
}

// now is the time on the node.
var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// ReconcilePartition runs one reconcile of a partition.
func (a *Agent) ReconcilePartition(p *v1alpha1.NVMePartition) (reconcile.Result, error) {
	return a.volumes.Reconcile(context.Background(), RequestOf(p))
}

// ReconcileAttachment runs one reconcile of an attachment.
func (a *Agent) ReconcileAttachment(at *v1alpha1.NVMeVolumeAttachment) (reconcile.Result, error) {
	return a.Access.Reconcile(context.Background(), RequestOf(at))
}

// ReconcileVolume runs one reconcile of a volume.
func (a *Agent) ReconcileVolume(v *v1alpha1.Volume) (reconcile.Result, error) {
	return a.volumes.Reconcile(context.Background(), RequestOf(v))
}

// Settle reconciles all objects, as often as their changes would wake the
// agent, until nothing is written any more. It returns the errors of the last
// round. A dead agent does nothing.
func (a *Agent) Settle() error {
	a.World.T.Helper()
	for range 8 {
		before := a.Writes()
		var errs []error
		var partitions v1alpha1.NVMePartitionList
		var volumes v1alpha1.VolumeList
		var snapshots v1alpha1.SnapshotList
		var attachments v1alpha1.NVMeVolumeAttachmentList
		for _, list := range []client.ObjectList{&partitions, &volumes, &snapshots, &attachments} {
			if err := a.World.API.List(context.Background(), list); err != nil {
				a.World.T.Fatal(err)
			}
		}
		for i := range partitions.Items {
			errs = append(errs, (&record.Reconciler{Drivers: a.Drivers}).Relabel(context.Background(), &partitions.Items[i]))
			_, err := a.ReconcilePartition(&partitions.Items[i])
			errs = append(errs, err)
		}
		errs = append(errs, a.Pools.Publish(context.Background()))
		for i := range volumes.Items {
			_, err := a.ReconcileVolume(&volumes.Items[i])
			errs = append(errs, err)
		}
		for i := range snapshots.Items {
			_, err := a.Snapshots.Reconcile(context.Background(), RequestOf(&snapshots.Items[i]))
			errs = append(errs, err)
		}
		for i := range attachments.Items {
			_, err := a.ReconcileAttachment(&attachments.Items[i])
			errs = append(errs, err)
			if attachments.Items[i].Status.HolesRequest != "" {
				_, err = a.Access.ReconcileHoles(context.Background(), RequestOf(&attachments.Items[i]))
				errs = append(errs, err)
			}
		}
		if a.Dead() || maps.Equal(before, a.Writes()) && errors.Join(errs...) == nil {
			return nil
		}
		if maps.Equal(before, a.Writes()) {
			return errors.Join(errs...)
		}
	}
	return errors.New("the agent writes for ever")
}

// MustSettle is Settle without an error.
func (a *Agent) MustSettle() {
	a.World.T.Helper()
	if err := a.Settle(); err != nil {
		a.World.T.Fatal(err)
	}
}

// Events are what the agent has recorded since the last call.
func (a *Agent) Events() []string {
	var out []string
	for {
		select {
		case e := <-a.recorder.Events:
			out = append(out, e)
		default:
			return out
		}
	}
}

// WritesDuring returns what do made the agent write.
func (a *Agent) WritesDuring(do func()) map[string]int {
	before := a.Writes()
	do()
	out := map[string]int{}
	for what, n := range a.Writes() {
		if d := n - before[what]; d != 0 {
			out[what] = d
		}
	}
	return out
}

// State is the volume's subsystem, by a reader of its own.
func (w *World) State(p v1alpha1.Slice) (nvmeof.State, bool) {
	w.T.Helper()
	s, err := w.Node.Target().Inspect(w.T.Context(), agenttest.NQN(p))
	if err != nil && !errors.Is(err, nvmeof.ErrNotFound) {
		w.T.Fatal(err)
	}
	return s, err == nil
}

// Admits reports whether the target admits the host of the attachment.
func (w *World) Admits(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice) bool {
	w.T.Helper()
	s, ok := w.State(p)
	return ok && (s.AllowAnyHost || slices.Contains(s.AllowedHosts, a.Spec.HostNQN))
}

// Condition returns "Status/Reason" of a condition, or "absent".
func Condition(conditions []metav1.Condition, kind string) string {
	c := meta.FindStatusCondition(conditions, kind)
	if c == nil {
		return "absent"
	}
	return string(c.Status) + "/" + c.Reason
}

// Message returns the message of a condition.
func Message(conditions []metav1.Condition, kind string) string {
	if c := meta.FindStatusCondition(conditions, kind); c != nil {
		return c.Message
	}
	return ""
}

// Addr parses an address.
func Addr(s string) netip.Addr { return netip.MustParseAddr(s) }

// RequestOf is the request to reconcile an object.
func RequestOf(o client.Object) reconcile.Request {
	return reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)}
}
