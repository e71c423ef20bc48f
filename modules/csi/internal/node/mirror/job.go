package mirror

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
)

// job reads whole replicas in the background.
type job struct {
	// purpose is empty for a rebuild.
	purpose string
	cancel  context.CancelFunc
	// opened is closed when the job has its devices open, or has ended. From then on it can reach no other
	// device, so it need not be waited for.
	opened     chan struct{}
	markOpened func()
	done       chan struct{}
	// err may be read when done is closed.
	err error
	// offset is how far it has got, and different how many bytes a verification has found.
	offset, different atomic.Int64
	// holes is nil until the storage nodes have answered.
	holes atomic.Pointer[holes]
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func (j *job) ended() bool     { return isClosed(j.done) }
func (j *job) connected() bool { return isClosed(j.opened) }

func (v *volume) startJob(ctx context.Context, purpose string, run func(context.Context, *job) error) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	j := &job{purpose: purpose, cancel: cancel, opened: make(chan struct{}), done: make(chan struct{})}
	j.markOpened = sync.OnceFunc(func() { close(j.opened) })
	v.job.Store(j)
	go func() {
		defer cancel()
		j.err = run(ctx, j)
		close(j.done)
		j.markOpened()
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

// openLegs opens the queues. Only the last one can be written, and only with write.
func (v *volume) openLegs(j *job, legs []Leg, write bool) (disks []Disk, err error) {
	for i, leg := range legs {
		var disk Disk
		queue, err := v.queueOf(leg)
		if err == nil {
			disk, err = v.Disks.Open(queue.Path, write && i == len(legs)-1)
		}
		if err != nil {
			closeAll(disks)
			return nil, err
		}
		if disks = append(disks, disk); err == nil {
			// The device may have been removed, and its number given to another, before it was opened.
			if now, err := v.queueOf(leg); err != nil || now.Number != queue.Number {
				closeAll(disks)
				return nil, errors.Join(fmt.Errorf("replica %s has lost its device", leg.Name), err)
			}
		}
	}
	j.markOpened()
	return disks, nil
}

func closeAll(disks []Disk) {
	for _, disk := range disks {
		_ = disk.Close() // nothing is cached
	}
}

const (
	// A job reads chunks, parallel of them at once, and writes or counts them in pieces.
	chunkSize = 1 << 20
	parallel  = 4
	pieceSize = 64 << 10
)

// scan calls visit for each chunk from the job's offset on in which one of the legs may have data, with two
// buffers of the chunk's size.
func (v *volume) scan(ctx context.Context, j *job, legs []Leg, size int64, visit func(offset int64, a, b []byte) error) error {
	if j.offset.Load() >= size {
		return nil
	}
	v.askForHoles(ctx, j, legs)
	buffers := newBuffer(2 * parallel * chunkSize)
	for offset := j.offset.Load(); offset < size; j.offset.Store(offset) {
		var visits []func() error
		for i := range int64(parallel) {
			if known := j.holes.Load(); known != nil {
				offset = known.skip(offset, size)
			}
			if offset >= size {
				break
			}
			at, length := offset, min(chunkSize, size-offset)
			a, b := buffers[2*i*chunkSize:][:length], buffers[(2*i+1)*chunkSize:][:length]
			visits, offset = append(visits, func() error { return visit(at, a, b) }), offset+length
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := together(visits...); err != nil {
			return err
		}
	}
	return nil
}

// copyDifferences writes only the pieces that differ, so a thin replica stays thin. A chunk that cannot be
// read from the target is written whole, which also repairs bad blocks.
func copyDifferences(source, target Disk, offset int64, want, have []byte) error {
	var unreadable error
	err := together(func() error {
		_, err := source.ReadAt(want, offset)
		return err
	}, func() error {
		_, unreadable = target.ReadAt(have, offset)
		return nil
	})
	if err != nil {
		return fmt.Errorf("read a current replica: %w", err)
	}
	differs := func(at int) bool {
		end := min(at+pieceSize, len(want))
		return unreadable != nil || !bytes.Equal(want[at:end], have[at:end])
	}
	for from := 0; from < len(want); from += pieceSize {
		to := from
		for to < len(want) && differs(to) {
			to = min(to+pieceSize, len(want))
		}
		if to > from {
			if _, err := target.WriteAt(want[from:to], offset+int64(from)); err != nil {
				return err
			}
			from = to
		}
	}
	return nil
}
