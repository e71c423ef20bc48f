package speed

import "github.com/distort-io/distort/e2e/internal/suite"

// side does the steps that are compared: DISTORT does, or a shell. It begins with one volume, and each step is for the
// latest volumes.
type side interface {
	create(n int, bytes int64)
	// clone makes copies of the first volume.
	clone(n int)
	// fill creates small volumes in the quickest way, which is not measured.
	fill(n int)
	remove(n int)
	// use attaches and mounts a volume. useRaw creates one and connects it. release detaches either.
	use()
	useRaw()
	release()
	// withoutAgent leaves out the agent's periodic work. It would count as a part of each request, since the lab makes only
	// 200 a second.
	withoutAgent(measure func())
	// restart returns the instructions for serving all volumes to a host again, on a node that serves none.
	restart() float64
	// clear removes the first volume. The shell also removes all others.
	clear()
}

// The steps. Those of a burst have no number in their names, since few volumes make smaller bursts.
const (
	created, used, released, deleted = "create and export", "attach, format and mount", "unmount and detach", "delete"
	creations, clones, deletions     = "creations", "clones", "deletions"
	crowded, restarted               = "create beside many", "serve all again"
)

const (
	smallBytes, largeBytes = 4 << 20, 1 << 30
	largestBurst           = 30
	// crowd is the most volumes beside which one more is created.
	crowd = 100
)

// run is the measurement of one side on one backend.
type run struct {
	bench
	side
	backend suite.Backend
	// volumes is the most that it has.
	volumes int
	// turns is how often a short step is measured.
	turns int
	costs map[string]cost
}

func (r run) note(step string, turns ...float64) {
	r.costs[step] = append(r.costs[step], turns...)
	r.T.Logf("%s: %.4g", step, turns)
}

func (r run) measure(step string, guests []string, do func()) { r.note(step, r.count(guests, do)) }

// alone has the steps of a single volume.
func (r run) alone() {
	for range r.turns {
		r.measure(created, r.onStorage(), func() { r.create(1, largeBytes) })
		r.measure(used, r.onBoth(), r.use)
		r.measure(released, r.onBoth(), r.release)
		r.measure(deleted, r.onStorage(), func() { r.remove(1) })
	}
	if r.backend.Block {
		r.readAndWrite()
	}
}

// burstOf leaves space for the first volume, and for one burst each of creations and clones.
func burstOf(volumes int) int { return min(largestBurst, (volumes-1)/2) }

func (r run) createBurst() {
	r.measure(creations, r.onStorage(), func() { r.create(burstOf(r.volumes), smallBytes) })
}

func (r run) deleteBurst() {
	r.measure(deletions, r.onStorage(), func() { r.remove(burstOf(r.volumes)) })
}

// many begins with the volumes of one burst, and ends with a crowd.
func (r run) many() {
	burst := burstOf(r.volumes)
	have := 1 + burst
	if r.backend.Snapshots {
		r.measure(clones, r.onStorage(), func() { r.clone(burst) })
		have += burst
	}
	if missing := min(crowd, r.volumes) - have; missing > 0 {
		r.fill(missing)
	}
	for range r.turns {
		r.measure(crowded, r.onStorage(), func() { r.create(1, largeBytes) })
		r.remove(1)
	}
}

// ours creates and deletes each volume once, because DISTORT has no quicker way to fill or clear a node.
func (r run) ours() {
	r.side, r.turns = r.newCaller(r.backend), turns
	r.alone()
	r.createBurst()
	r.many()
	r.remove(min(crowd, r.volumes) - 1 - burstOf(r.volumes))
	r.deleteBurst()
	r.clear()
}

// byHand repeats its bursts, to compare them with each other.
func (r run) byHand() {
	r.side, r.turns = r.newHand(r.backend, r.volumes+1), 2*turns
	r.alone()
	for range 2 {
		r.createBurst()
		r.deleteBurst()
	}
	r.fill(burstOf(r.volumes))
	r.many()
	r.clear()
}

func (r run) ourReboot() {
	r.side = r.newCaller(r.backend)
	r.fill(r.volumes - 1)
	r.note(restarted, r.restart())
	r.remove(r.volumes - 1)
	r.clear()
}

func (r run) rebootByHand() {
	r.side = r.newHand(r.backend, r.volumes)
	r.fill(r.volumes - 1)
	r.note(restarted, r.restart(), r.restart())
	r.clear()
}
