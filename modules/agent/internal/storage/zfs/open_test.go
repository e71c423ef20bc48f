package zfs

import (
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// kernel has the lock under which ZFS opens a zvol, which takes a tenth of a second.
type kernel struct {
	lock     sync.Mutex
	polls    atomic.Int64
	released chan struct{}
}

const hangingZvol = "zd16"

func (k *kernel) opener() opener { return opener{make(chan struct{}, 1), k.open} }

func (k *kernel) open(name string, _ int, _ os.FileMode) (*os.File, error) {
	if name == hangingZvol {
		<-k.released
	}
	for began := time.Now(); !k.lock.TryLock(); <-time.After(10 * time.Millisecond) {
		if k.polls.Add(1); time.Since(began) > time.Second {
			return nil, &os.PathError{Op: "open", Path: name, Err: errContended}
		}
	}
	defer k.lock.Unlock()
	<-time.After(100 * time.Millisecond)
	return &os.File{}, nil
}

func TestZvolsThatAreOpenedTogetherDoNotCompete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := &kernel{}
		o := k.opener()
		var all sync.WaitGroup
		for range 32 {
			all.Go(func() {
				if _, err := o.open("zd0"); err != nil {
					t.Error(err)
				}
			})
		}
		if all.Wait(); k.polls.Load() != 0 {
			t.Errorf("the opens polled for the lock %d times", k.polls.Load())
		}
	})
}

func TestAnOpenWaitsWhileAnotherProgramHasTheLock(t *testing.T) {
	for held, want := range map[time.Duration]error{5 * time.Second: nil, time.Hour: errContended} {
		synctest.Test(t, func(t *testing.T) {
			k := &kernel{}
			k.lock.Lock()
			defer time.AfterFunc(held, k.lock.Unlock).Stop()
			if _, err := k.opener().open("zd0"); !errors.Is(err, want) {
				t.Errorf("with the lock held for %s: %v, want %v", held, err, want)
			}
		})
	}
}

func TestAZvolThatHangsDoesNotKeepOthersClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := &kernel{released: make(chan struct{})}
		o := k.opener()
		open := func(name string) {
			if _, err := o.open(name); err != nil {
				t.Error(err)
			}
		}
		var hanging sync.WaitGroup
		hanging.Go(func() { open(hangingZvol) })
		synctest.Wait()
		began := time.Now()
		open("zd0")
		open("zd32")
		if waited := time.Since(began); waited >= 2*longestTurn {
			t.Errorf("two other zvols took %s", waited)
		}
		close(k.released)
		hanging.Wait()
	})
}
