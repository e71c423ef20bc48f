package mirror

import "time"

// A volume of the model has a few regions. Each holds one number in its first block, or zero if it has no data.
const regions = 4

type content [regions]uint64

// ailment is what is wrong with a drive.
type ailment int

const (
	sound ailment = iota
	// full fails writes with an error that a queue passes on, and badFlush does that with flushes.
	full
	badFlush
	// refusing fails writes with an error for which a queue tries its next path.
	refusing
)

// replica is one on its storage node.
type replica struct {
	name       string
	sectorSize int
	// data is what it reads, and durable what is left of that after a power loss.
	data, durable content
	allocated     [regions]bool
	// bad blocks cannot be read until they are written.
	bad [regions]bool
	ailment
	// cut: the holder does not reach it. unnoticed: its link still looks well. lagging: only its writes wait.
	cut, unnoticed, lagging bool
	// longCut: it has been cut for longer than any fast-io-fail-tmo.
	longCut bool
	// probeDelay is how long the plugin's probe waits for it, as behind the other requests of a busy drive.
	probeDelay time.Duration
	// silent: its agent does not reach the API server, so it goes on serving the attachment that it has.
	silent bool
	// cache names its write cache. admitted is the attachment that it serves, and admittedWith the cache at that time.
	cache, admitted, admittedWith string
	// counters have what was written since each checkpoint, by its ID and the cache.
	counters map[string]*[regions]bool
	// errors counts those that it has answered with, and compared the chunks that a program has read.
	errors, compared int
}

func (r *replica) lostCache() bool { return r.admittedWith != r.cache }

func (r *replica) ill() bool { return r.ailment != sound || r.bad != [regions]bool{} }

func (r *replica) serve(b *bio) (result status) {
	switch {
	case b.op == write && r.ailment == refusing:
		result = ioError
	case b.op == write && r.ailment == full, b.op == flush && r.ailment == badFlush, b.reads() && !b.elsewhere && r.bad[b.region]:
		result = mediumError
	case b.op == flush:
		r.durable = r.data
	case b.elsewhere:
	case b.reads():
		*b.value = r.data[b.region]
	default:
		r.data[b.region], r.allocated[b.region], r.bad[b.region] = *b.value, b.op == write, false
		for _, written := range r.counters {
			if written != nil {
				written[b.region] = true
			}
		}
	}
	if result != succeeded {
		r.errors++
	}
	return result
}

// connection is the namespace of one leg.
type connection struct {
	*replica
	attachment string
	closed     bool
	// hasFastFail: it was given a fast-io-fail-tmo.
	hasFastFail bool
	// former: its node has lost the volume, and reaches the replicas that the holder is cut off from, too.
	// unfenced: the target has failed to end it.
	former, unfenced bool
	waiting          []*bio
	// copying counts the writes of programs that are on their way.
	copying int
}

func (c *connection) admits() bool {
	return !c.closed && (c.unfenced || c.admitted == c.attachment) && !c.lostCache()
}

func (c *connection) failsFast() bool { return c.hasFastFail && c.cut && c.longCut }

func (c *connection) submit(b *bio) {
	switch {
	case c.closed, c.failsFast():
		b.end(ioError)
	case !c.admits(), c.cut && !c.former, c.lagging && !b.reads():
		c.waiting = append(c.waiting, b)
	default:
		b.end(c.serve(b))
	}
}
