package mirror

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/resync"
)

// job connects or reads replicas in the background.
type job struct {
	// purpose tells the job from other jobs of its volume.
	purpose string
	cancel  context.CancelFunc
	// opened is closed when the job has its disks open, or has ended. From then on the job can reach no other device,
	// so nobody needs to wait for it.
	opened     chan struct{}
	markOpened func()
	// done is closed when the job has ended. Only then may err, end and comparison be read.
	done       chan struct{}
	err        error
	end        time.Time
	comparison policy.Comparison

	meter resync.Meter
	// copied is nil until a copy has made progress.
	copied atomic.Pointer[record.Progress]
	// compared is the progress of a comparison that the object does not have yet, or nil.
	compared atomic.Pointer[v1alpha1.VerificationProgress]
	// reported is when the job's progress was last recorded. The volume's lock guards it.
	reported time.Time
}

func (j *job) ended() bool {
	select {
	case <-j.done:
		return true
	default:
		return false
	}
}

// succeeded is false for a nil job.
func (j *job) succeeded() bool { return j != nil && j.ended() && j.err == nil }

// failure returns the error with which the job has ended. It is nil for a nil job, and for one that still runs.
func (j *job) failure() error {
	if j == nil || !j.ended() {
		return nil
	}
	return j.err
}

// jobs runs the jobs of one volume, one at a time. Only current may be called without the volume's lock.
type jobs struct {
	volume string
	// ended is called when a job has ended.
	ended func()
	last  atomic.Pointer[job]
}

// current returns the job that was last started, also after it has ended. It returns nil after stop.
func (all *jobs) current() *job { return all.last.Load() }

// start runs a job that outlives ctx. The last job must have ended or been stopped.
func (all *jobs) start(ctx context.Context, purpose string, run func(context.Context, *job) error) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	j := &job{purpose: purpose, cancel: cancel, opened: make(chan struct{}), done: make(chan struct{})}
	j.markOpened = sync.OnceFunc(func() { close(j.opened) })
	all.last.Store(j)
	go func() {
		defer cancel()
		j.err = run(ctx, j)
		j.end = time.Now()
		close(j.done)
		j.markOpened()
		all.ended()
	}()
}

// stop cancels the current job and forgets it. The job's I/O may still be in flight afterwards.
func (all *jobs) stop(ctx context.Context) error {
	j := all.current()
	if j == nil {
		return nil
	}
	j.cancel()
	select {
	case <-j.opened:
		all.last.Store(nil)
		return nil
	case <-ctx.Done():
		return fmt.Errorf("a replica of volume %s is still being connected: %w", all.volume, ctx.Err())
	}
}

// forget forgets a job that has ended.
func (all *jobs) forget() { all.last.Store(nil) }

// jobDisks are the namespaces that a job has open.
type jobDisks struct {
	sources []resync.Replica
	// target is the only disk that can be written. It is nil in a verification.
	target disk.Disk
}

// openDisks opens the sources of a job, and its target unless that is nil.
func (n *node) openDisks(j *job, sources []record.Leg, target *record.Leg) (d jobDisks, err error) {
	defer func() {
		if err != nil {
			d.close()
		}
	}()
	for _, leg := range sources {
		opened, err := legs.Open(n.Links, n.Disks, leg, false)
		if err != nil {
			return d, fmt.Errorf("open replica %s: %w", leg.Name, err)
		}
		d.sources = append(d.sources, resync.Replica{Name: leg.Name, Disk: opened})
	}
	if target == nil {
		j.markOpened()
		return d, nil
	}
	d.target, err = legs.Open(n.Links, n.Disks, *target, true)
	if err != nil {
		return d, fmt.Errorf("open replica %s: %w", target.Name, err)
	}
	j.markOpened()
	return d, d.target.Lock() // a plugin that was killed may still have a write on its way
}

// close reports no error, because nothing is cached that a close could lose.
func (d jobDisks) close() {
	for _, source := range d.sources {
		_ = source.Disk.Close()
	}
	if d.target != nil {
		_ = d.target.Close()
	}
}

// holesOf returns the question to the storage nodes of some legs. since is the ID of a checkpoint, or empty.
func (n *node) holesOf(of []record.Leg, since string) resync.Holes {
	ask := func(ctx context.Context) ([]v1alpha1.Holes, error) {
		answers := make([]v1alpha1.Holes, len(of))
		var questions []func() error
		for i, leg := range of {
			questions = append(questions, func() (err error) {
				answers[i], err = n.Objects.Holes(ctx, leg, since)
				return err
			})
		}
		return answers, async.Together(questions...)
	}
	if since != "" {
		return resync.Holes{Ask: ask, Wait: 2 * n.Timeout} // the answers are likely to spare nearly all of the job
	}
	return resync.Holes{Ask: ask, Wait: time.Second}
}
