package walk

import (
	"slices"
	"strconv"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A moment is how far an operation has got when it is interrupted.
type moment string

const (
	// At the moment asked, the request is stored and the manager is stopped, so nothing has begun.
	asked moment = "asked"
	// At the moment running, a node copies the data, and the cluster holds that copy.
	running moment = "running"
)

// An interruption is what users or Kubernetes do during an operation.
type interruption struct {
	name string
	// begin runs at the moment. It calls trial.noteHit where the operation must still be unfinished.
	begin func(*trial)
	// await waits for the result of begin, when all controllers run again. It may be nil.
	await func(*trial)
	// aborts is true if the operation never completes.
	aborts bool
}

const (
	deleteVolume   = "delete"
	expandVolume   = "expand"
	limitVolume    = "limit"
	restartManager = "restart-manager"
)

var interruptions = []interruption{
	{name: "cancel", begin: (*trial).cancel, await: func(t *trial) { t.operation.awaitCancellation() }, aborts: true},
	{name: deleteVolume, begin: (*trial).delete, await: func(t *trial) { t.operation.awaitDeletion() }, aborts: true},
	{name: expandVolume, begin: (*trial).expand, await: func(t *trial) { t.walk.awaitExpansion() }},
	{name: limitVolume, begin: (*trial).limit, await: func(t *trial) { t.walk.AwaitAttributes(t.walk.current()) }},
	{name: restartManager, begin: func(t *trial) { t.restart(Manager) }},
	{name: "restart-csi", begin: func(t *trial) { t.restart(CSIController) }},
}

// A scenario is one interruption of one kind of operation at one moment.
type scenario struct {
	kind         operationKind
	moment       moment
	interruption interruption
}

func (s scenario) String() string {
	return s.kind.name + "/" + string(s.moment) + "/" + s.interruption.name
}

func allScenarios() (all []scenario) {
	for _, kind := range operationKinds {
		for _, at := range []moment{asked, running} {
			for _, i := range interruptions {
				if at == asked && i.name == restartManager {
					continue // Each scenario of that moment restarts the manager.
				}
				all = append(all, scenario{kind: kind, moment: at, interruption: i})
			}
		}
	}
	return all
}

// A trial is one run of a scenario.
type trial struct {
	scenario
	walk      *walk
	operation operation
	// destinations are the replicas that were being written when the operation was interrupted.
	destinations []string
	// hit is true if the interruption has met an unfinished operation.
	hit bool
}

// prepare creates the volumes that the scenario needs, and chooses the operation.
func (t *trial) prepare() {
	w := t.walk
	needed := 1
	if t.interruption.name == deleteVolume {
		needed = 2 // The walk goes on with the other volume.
	}
	for len(w.volumes) < needed {
		w.createUnmirrored()
	}
	// A volume without a mirror has two objects until the manager has seen its first request. Few volumes of a walk
	// stay without a mirror, so chance would seldom meet that state.
	firstTime := w.covered.hits[t.String()] == 0
	if t.moment == asked && firstTime && model.Of(w.object()).Mirror != nil {
		w.createUnmirrored()
	}
	w.settle()
	t.operation = t.kind.choose(w, t.interruption)
	if t.moment == asked && t.interruption.name == deleteVolume {
		t.operation.prepareDeletion() // A mirror is not detached without the manager.
	}
}

// run interrupts an operation and checks the outcome. It reports whether the operation has completed.
func (t *trial) run() (completed bool) {
	w := t.walk
	t.prepare()
	w.HoldCopies()
	if t.moment == asked {
		w.StopController(Manager)
	}
	t.operation.request()
	reached := t.awaitMoment()
	if reached {
		t.interruption.begin(t)
	}
	if t.moment == asked {
		w.StartController(Manager)
	}
	if reached && t.interruption.aborts {
		// The copy stays held, because it must end without completing.
		t.interruption.await(t)
		w.ReleaseCopies()
		return false
	}
	w.ReleaseCopies()
	if reached && t.interruption.await != nil {
		t.interruption.await(t)
	}
	t.operation.await()
	t.checkDestinations()
	return true
}

// awaitMoment reports false if the operation has ended before it was seen at the moment.
func (t *trial) awaitMoment() (reached bool) {
	t.walk.until("the "+t.kind.name+" is "+string(t.moment), func() string {
		now := t.walk.read()
		if t.operation.ended(now) {
			return ""
		}
		t.destinations = now.syncing()
		reached = len(t.destinations) > 0
		if t.moment == asked {
			reached = t.operation.stored(now)
		}
		if reached {
			return ""
		}
		return now.String()
	})
	return reached
}

func (t *trial) noteHit() { t.hit = !t.operation.ended(t.walk.read()) }

func (t *trial) cancel() {
	t.noteHit()
	t.operation.cancel()
}

func (t *trial) delete() {
	t.operation.prepareDeletion()
	t.noteHit()
	t.operation.delete()
}

func (t *trial) expand() {
	t.walk.requestExpansion()
	t.noteHit()
}

// limit sets a limit that no earlier step has set, and that slows nothing down.
func (t *trial) limit() {
	const lowestIOPS = 10000
	v := t.walk.current()
	v.limits.ReadIOPS = int64(lowestIOPS + t.walk.number)
	t.walk.RequestAttributes(v, map[string]string{"r-ios-per-sec": strconv.FormatInt(v.limits.ReadIOPS, 10)})
	t.noteHit()
}

func (t *trial) restart(c Controller) {
	t.walk.StopController(c)
	t.noteHit()
	t.walk.StartController(c)
}

// checkDestinations fails if the data was copied again, to another replica than at the time of the interruption.
func (t *trial) checkDestinations() {
	o := t.walk.object()
	if t.interruption.name == expandVolume && backend.Of(o).PartitionTable {
		return // A partition may have to move in order to expand.
	}
	for _, name := range t.destinations {
		if !slices.Contains(currentReplicas(o), name) {
			t.walk.t.Fatalf("the copy to replica %s was given up and begun again:\n%s", name, t.walk.read())
		}
	}
}

// syncing returns the names of all replicas that are being written by a copy.
func (o objects) syncing() (names []string) {
	for _, v := range o.volumes {
		for _, r := range model.Of(v).Replicas {
			if r.State == v1alpha1.ReplicaSyncing {
				names = append(names, r.Name)
			}
		}
	}
	return names
}
