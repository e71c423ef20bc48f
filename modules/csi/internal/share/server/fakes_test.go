package server

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/share"
	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

const sharedUID = "aaaaaaaa-0000-4000-8000-00000000000a"

// world is the kernel, the volume and the API server of one server. It fails the test when a step comes too early.
type world struct {
	t   *testing.T
	key *nodekey.Key

	mutex sync.Mutex
	// failures has the errors of the steps that fail, by their method's name.
	failures    map[string]error
	attachments map[string]*v1alpha1.NVMeVolumeAttachment
	changed     func()

	exports []share.Export
	// sessions are the clients that nfsd knows, and reclaiming those that its last start waited for.
	sessions, reclaiming []string
	running, listening   bool
	starts               int
	tracker              chan struct{}
	limiter              *throttle.Limiter

	// stall holds up the server's writes until it is closed. progress is what each look at the counters adds to them.
	stall              chan struct{}
	progress, counters [2]uint64
}

// simulate runs a test under a fake clock, with attachments for these nodes.
func simulate(t *testing.T, test func(*world), nodes ...string) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, key: newKey(t), failures: map[string]error{}, attachments: map[string]*v1alpha1.NVMeVolumeAttachment{}, changed: func() {}}
		for _, node := range nodes {
			w.attach(node)
		}
		test(w)
	})
}

func newKey(t *testing.T) *nodekey.Key {
	key, err := nodekey.Generate()
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// serve starts a server, and returns what ends it.
func (w *world) serve() (stop func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	s := &Server{Node: "server-node", Attachments: w, Open: func(context.Context) (Parts, error) {
		return Parts{NFS: w, Disk: w, Key: w.key}, w.step("Open", func() {})
	}}
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	stop = func() {
		cancel()
		w.resume()
		running.Wait()
	}
	w.t.Cleanup(stop)
	synctest.Wait()
	return stop
}

// step has its effect unless the test makes it fail.
func (w *world) step(name string, effect func()) error {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.failures[name] == nil {
		effect()
	}
	return w.failures[name]
}

// set changes the world, and returns when the server has reacted.
func (w *world) set(change func()) {
	_ = w.step("", change)
	synctest.Wait()
}

func (w *world) fail(step string, err error) { w.set(func() { w.failures[step] = err }) }

// pass advances the fake clock.
func (w *world) pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (w *world) resume() {
	w.set(func() {
		if w.stall != nil {
			close(w.stall)
		}
		w.stall = nil
	})
}

func (w *world) attach(node string, changes ...func(*v1alpha1.NVMeVolumeAttachment)) {
	a := &v1alpha1.NVMeVolumeAttachment{}
	a.Spec.VolumeRef.UID, a.Spec.NodeID, a.Spec.AttachmentID = sharedUID, node, "id-"+node
	for _, change := range changes {
		change(a)
	}
	w.set(func() {
		w.attachments[node] = a
		w.changed()
	})
}

func (w *world) detach(node string) {
	w.set(func() {
		w.attachments[node].DeletionTimestamp = new(metav1.Now())
		w.changed()
	})
}

// attachment returns nil for one that was released.
func (w *world) attachment(node string) (a *v1alpha1.NVMeVolumeAttachment) {
	w.set(func() { a = w.attachments[node].DeepCopy() })
	return a
}

// exportFor is the export of a node without a key.
func exportFor(node string) share.Export {
	return share.ExportOf(sharedUID, "id-"+node, nodekey.Secrets{})
}

func (w *world) Watch(ctx context.Context, changed func()) {
	_ = w.step("Watch", func() { w.changed = changed })
	<-ctx.Done()
}

func (w *world) List(context.Context) (all []v1alpha1.NVMeVolumeAttachment, _ error) {
	err := w.step("List", func() {
		for _, a := range w.attachments {
			all = append(all, *a.DeepCopy())
		}
	})
	return all, err
}

func (w *world) SetStatus(_ context.Context, a *v1alpha1.NVMeVolumeAttachment, status v1alpha1.NVMeVolumeAttachmentStatus) error {
	return w.step("SetStatus", func() {
		if stored := w.attachments[a.Spec.NodeID]; !equality.Semantic.DeepEqual(stored.Status, status) {
			stored.Status = *status.DeepCopy()
			w.changed()
		}
	})
}

func (w *world) Release(_ context.Context, a *v1alpha1.NVMeVolumeAttachment) error {
	return w.step("Release", func() {
		node := a.Spec.NodeID
		hasAccess := slices.Contains(w.exports, exportFor(node)) || slices.Contains(w.sessions, share.ClientName(node))
		if proof := w.attachments[node].Status.Revocation; hasAccess || proof == nil {
			w.t.Errorf("%s is released; it has access: %t, and the evidence is %v", node, hasAccess, proof)
		}
		delete(w.attachments, node)
		w.changed()
	})
}

func (w *world) Export(all []share.Export) error {
	return w.step("Export", func() { w.exports = all })
}

func (w *world) Start(_ context.Context, clients []string, writes *throttle.Limiter) (<-chan struct{}, error) {
	tracker := make(chan struct{})
	return tracker, w.step("Start", func() {
		if w.running || len(w.exports) != len(clients) {
			w.t.Errorf("nfsd starts for the clients %q with the exports %v; it runs already: %t", clients, w.exports, w.running)
		}
		w.running, w.listening, w.tracker, w.starts = true, true, tracker, w.starts+1
		w.reclaiming, w.sessions = slices.Clone(clients), slices.Clone(clients)
		w.limiter = writes
	})
}

// Expire leaves the session of a client that has an export, since that client would open a new one at once.
func (w *world) Expire(except []string) error {
	return w.step("Expire", func() {
		for node := range w.attachments {
			if name := share.ClientName(node); !slices.Contains(except, name) && !slices.Contains(w.exports, exportFor(node)) {
				w.sessions = slices.DeleteFunc(w.sessions, func(session string) bool { return session == name })
			}
		}
	})
}

func (w *world) Silence() error { return w.step("Silence", func() { w.listening = false }) }

func (w *world) Stop() error {
	w.awaitVolume()
	return w.step("Stop", func() { w.running, w.listening, w.sessions = false, false, nil })
}

func (w *world) Write() error {
	w.awaitVolume()
	return w.step("Write", func() {})
}

func (w *world) awaitVolume() {
	w.mutex.Lock()
	stall := w.stall
	w.mutex.Unlock()
	if stall != nil {
		<-stall
	}
}

func (w *world) Progress() (writes, sectors uint64) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.counters = [2]uint64{w.counters[0] + w.progress[0], w.counters[1] + w.progress[1]}
	return w.counters[0], w.counters[1]
}
