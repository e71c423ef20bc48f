package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// ErrMemory: the program was ended because it took too much memory.
var ErrMemory = errors.New("it needs more memory than the node plugin can spare")

// samplePause is how often the memory of programs is read.
const samplePause = 25 * time.Millisecond

// negligible is the size of a program that is neither ended nor waited for.
const negligible = 8 << 20

// Budget ends the largest program before the container reaches its memory limit, at which the kernel would kill
// the plugin too. It sets no limit on allocations, because programs survive a kill better than a malloc that fails.
type Budget struct {
	// Limit is that of the container, in bytes. A quarter is left for the kernel, and for growth between two samples.
	Limit int64

	mu sync.Mutex
	// sizes are the last samples, by process ID.
	sizes map[int]int64
	// again is held by a program that runs again.
	again sync.Mutex
}

// overdraft is the error of a program that was ended.
type overdraft struct {
	size, limit int64
	alone       bool
}

func (o overdraft) Error() string {
	return fmt.Sprintf("%v: it had %d MiB, and csiNode.resources.limits.memory is %d MiB", ErrMemory, o.size>>20, o.limit>>20)
}

func (overdraft) Unwrap() error { return ErrMemory }

// Run implements Runner. A program that was ended beside others runs again when those are done.
func (b *Budget) Run(ctx context.Context, name string, args ...string) ([]byte, error) {
	out, err := b.attempt(ctx, name, args)
	for crowdedOut(err) {
		out, err = b.attemptAlone(ctx, name, args)
	}
	return out, err
}

func crowdedOut(err error) bool {
	o, ended := errors.AsType[overdraft](err)
	return ended && !o.alone
}

func (b *Budget) attemptAlone(ctx context.Context, name string, args []string) ([]byte, error) {
	b.again.Lock()
	defer b.again.Unlock()
	for b.crowded() && ctx.Err() == nil {
		<-time.After(10 * samplePause)
	}
	return b.attempt(ctx, name, args)
}

func (b *Budget) crowded() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	var total int64
	for _, size := range b.sizes {
		total += size
	}
	return total >= negligible
}

func (b *Budget) attempt(ctx context.Context, name string, args []string) ([]byte, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel(nil)
	return Exec{started: func(pid int) { watcher.Go(func() { cancel(b.watch(ctx, pid)) }) }}.Run(ctx, name, args...)
}

// watch returns why the process must be ended, or nil when ctx has.
func (b *Budget) watch(ctx context.Context, pid int) (err error) {
	defer func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.sizes, pid)
	}()
	for err == nil {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(samplePause):
			err = b.note(pid, anonymous(pid), anonymous(os.Getpid()))
		}
	}
	return err
}

func (b *Budget) note(pid int, size, own int64) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.sizes == nil {
		b.sizes = map[int]int64{}
	}
	b.sizes[pid] = size
	total := own
	for _, other := range b.sizes {
		total += other
		if other > size {
			return nil
		}
	}
	if total < b.Limit/4*3 || size < negligible {
		return nil
	}
	return overdraft{size: size, limit: b.Limit, alone: total-own-size < negligible}
}

// anonymous returns the bytes of a process that the kernel cannot reclaim, or 0 if it has ended.
func anonymous(pid int) int64 {
	var all, resident, ofFiles int64
	text, _ := blockdev.ReadAttribute("/proc/" + strconv.Itoa(pid) + "/statm")
	_, _ = fmt.Sscan(text, &all, &resident, &ofFiles)
	return (resident - ofFiles) * int64(os.Getpagesize())
}
