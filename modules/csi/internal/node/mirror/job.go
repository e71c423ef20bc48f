package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// job reads whole replicas in the background.
type job struct {
	// purpose tells it from the other jobs of its volume.
	purpose string
	cancel  context.CancelFunc
	// opened is closed when the job has its devices open, or has ended. From then on it can reach no other
	// device, so it need not be waited for.
	opened     chan struct{}
	markOpened func()
	done       chan struct{}
	// err, end and what a verification has found may be read when done is closed.
	err   error
	end   time.Time
	found v1alpha1.Verification
	// reported is when its progress was last recorded. The lock of the volume guards it.
	reported time.Time
	// progress is nil until a copy has some.
	progress atomic.Pointer[progress]
	// offset is how far it has got.
	offset atomic.Int64
	// workload is nil until a scan has made a step.
	workload atomic.Pointer[workload]
	// holes is nil until the storage nodes have answered.
	holes atomic.Pointer[[]holes]
}

func (j *job) ended() bool {
	select {
	case <-j.done:
		return true
	default:
		return false
	}
}

func (j *job) succeeded() bool { return j.ended() && j.err == nil }

func (v *volume) startJob(ctx context.Context, purpose string, run func(context.Context, *job) error) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	j := &job{purpose: purpose, cancel: cancel, opened: make(chan struct{}), done: make(chan struct{})}
	j.markOpened = sync.OnceFunc(func() { close(j.opened) })
	v.job.Store(j)
	go func() {
		defer cancel()
		j.err = run(ctx, j)
		j.end = time.Now()
		close(j.done)
		j.markOpened()
		v.Changed()
	}()
}

func (v *volume) stopJob(ctx context.Context) error {
	j := v.job.Load()
	if j == nil {
		return nil
	}
	j.cancel()
	select {
	case <-j.opened:
		v.job.Store(nil)
		return nil
	case <-ctx.Done():
		return fmt.Errorf("a replica of volume %s is still being connected: %w", v.Name, ctx.Err())
	}
}

// openLegs opens the namespaces. Only the last one can be written, and only with write.
func (v *volume) openLegs(j *job, legs []Leg, write bool) (disks []Disk, err error) {
	for i, leg := range legs {
		disk, err := v.openLeg(leg, write && i == len(legs)-1)
		if err != nil {
			closeAll(disks)
			return nil, fmt.Errorf("open replica %s: %w", leg.Name, err)
		}
		disks = append(disks, disk)
	}
	if j.markOpened(); write {
		// A plugin that was killed may still have a write on its way.
		if err := disks[len(disks)-1].Lock(); err != nil {
			closeAll(disks)
			return nil, err
		}
	}
	return disks, nil
}

func (v *volume) openLeg(leg Leg, write bool) (Disk, error) {
	link, err := v.linkOf(leg)
	if err := cmp.Or(err, link.Away); err != nil {
		return nil, err
	}
	disk, err := v.Disks.Open(link.Disk, write)
	if err != nil {
		return nil, err
	}
	// The device may have been removed, and its name given to another, before it was opened.
	if now, err := v.linkOf(leg); err != nil || now.Disk != link.Disk {
		return nil, errors.Join(errors.New("it has lost its device"), err, disk.Close())
	}
	return disk, nil
}

func closeAll(disks []Disk) {
	for _, disk := range disks {
		_ = disk.Close() // nothing is cached
	}
}
