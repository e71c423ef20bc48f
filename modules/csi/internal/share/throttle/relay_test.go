package throttle

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// network is the listener of a relay, and the nfsd that it dials.
type network struct {
	net.Listener
	t                *testing.T
	limiter          *Limiter
	accepted, dialed chan net.Conn
	failures         chan error
	closed           chan struct{}
	stop             func()
}

func (n *network) Accept() (net.Conn, error) {
	select {
	case conn := <-n.accepted:
		return conn, nil
	case err := <-n.failures:
		return nil, err
	case <-n.closed:
		return nil, net.ErrClosed
	}
}

func (n *network) Close() error {
	close(n.closed)
	return nil
}

// simulate runs a test under a fake clock.
func simulate(t *testing.T, limits v1alpha1.IOLimits, test func(*network)) {
	synctest.Test(t, func(t *testing.T) {
		n := &network{t: t, limiter: NewLimiter(), accepted: make(chan net.Conn), dialed: make(chan net.Conn), closed: make(chan struct{})}
		n.failures = make(chan error)
		n.limiter.Set(limits)
		relay := Relay{Limiter: n.limiter, Dial: func(context.Context) (net.Conn, error) { return <-n.dialed, nil }}
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { relay.Serve(ctx, n) })
		n.stop = func() {
			cancel()
			running.Wait()
		}
		defer n.stop()
		test(n)
	})
}

// connect returns the two ends of a connection through the relay.
func (n *network) connect() (client, nfsd net.Conn) {
	client, accepted := net.Pipe()
	dialed, nfsd := net.Pipe()
	n.accepted <- accepted
	n.dialed <- dialed
	return client, nfsd
}

// send returns at once, since a pipe has no buffer.
func (n *network) send(conn net.Conn, records ...[]byte) {
	go func() {
		if _, err := conn.Write(bytes.Join(records, nil)); err != nil {
			n.t.Error(err)
		}
	}()
}

// receive returns how long it has waited.
func (n *network) receive(conn net.Conn, want []byte) time.Duration {
	want = withFewerSlots(n.t, want)
	began, got := time.Now(), make([]byte, len(want))
	if _, err := io.ReadFull(conn, got); err != nil || !bytes.Equal(got, want) {
		n.t.Errorf("received %x, want %x: %v", got, want, err)
	}
	return time.Since(began)
}

func TestAllClientsShareTheLimits(t *testing.T) {
	const each = 20
	for _, c := range []struct {
		reply  string
		limits v1alpha1.IOLimits
		want   time.Duration
	}{
		{"write-4k", v1alpha1.IOLimits{WriteIOPS: 5}, 8 * time.Second},
		{"copy-8k", v1alpha1.IOLimits{WriteIOPS: 5}, 8 * time.Second},
		{"write-256k", v1alpha1.IOLimits{WriteMiBps: 2}, 5 * time.Second},
		{"write-4k", v1alpha1.IOLimits{WriteIOPS: 5, WriteMiBps: 2}, 8 * time.Second},
		{"write-256k", v1alpha1.IOLimits{WriteIOPS: 50, WriteMiBps: 2}, 5 * time.Second},
		{"write-256k", v1alpha1.IOLimits{ReadIOPS: 2, ReadMiBps: 1}, 0},
		{"read-4k", v1alpha1.IOLimits{WriteIOPS: 2, WriteMiBps: 1}, 0},
	} {
		simulate(t, c.limits, func(n *network) {
			all := bytes.Repeat(recorded(t, c.reply), each)
			var clients sync.WaitGroup
			for range 2 {
				client, nfsd := n.connect()
				n.send(nfsd, all)
				clients.Go(func() {
					// They take turns, so both end within two writes of the end.
					if took := n.receive(client, all); took > c.want || took < c.want-2*c.want/each {
						t.Errorf("%s with %+v took %v, want %v", c.reply, c.limits, took, c.want)
					}
				})
			}
			clients.Wait()
		})
	}
}

func TestNoReplyWaitsLongerThanHalfALease(t *testing.T) {
	simulate(t, v1alpha1.IOLimits{WriteIOPS: 2}, func(n *network) {
		write := recorded(t, "write-4k")
		all := bytes.Repeat(write, maxSlots)
		var clients sync.WaitGroup
		for range 50 {
			client, nfsd := n.connect()
			n.send(nfsd, all)
			clients.Go(func() {
				if took := n.receive(client, all); took > maxDelay {
					t.Errorf("a client has waited for %v", took)
				}
			})
		}
		clients.Wait()
		client, nfsd := n.connect()
		n.send(nfsd, write)
		if took := n.receive(client, write); took > time.Second {
			t.Errorf("a write after the load has waited for %v", took)
		}
	})
}

func TestOtherMessagesOvertakeAWrite(t *testing.T) {
	simulate(t, v1alpha1.IOLimits{WriteMiBps: 1}, func(n *network) {
		client, nfsd := n.connect()
		write, read, open := recorded(t, "write-256k"), recorded(t, "read-4k"), recorded(t, "open")
		n.send(nfsd, write, read, open)
		n.send(client, []byte("a call"))
		if waited := n.receive(client, read) + n.receive(client, open) + n.receive(nfsd, []byte("a call")); waited != 0 {
			t.Errorf("they have waited for %v", waited)
		}
		n.receive(client, write)
	})
}

func TestAChangeReleasesADelayedReply(t *testing.T) {
	for name, change := range map[string]func(*Limiter){
		"a higher limit": func(l *Limiter) { l.Set(v1alpha1.IOLimits{WriteMiBps: 1000}) },
		"a lift":         func(l *Limiter) { l.LiftUntil(time.Now().Add(time.Minute)) },
	} {
		simulate(t, v1alpha1.IOLimits{WriteMiBps: 1}, func(n *network) {
			client, nfsd := n.connect()
			writes := bytes.Repeat(recorded(t, "write-256k"), 10)
			n.send(nfsd, writes)
			synctest.Wait()
			change(n.limiter)
			if waited := n.receive(client, writes); waited != 0 {
				t.Errorf("after %s they have waited for %v", name, waited)
			}
		})
	}
}

func TestAConnectionEndsOnBothSides(t *testing.T) {
	simulate(t, v1alpha1.IOLimits{WriteMiBps: 1}, func(n *network) {
		wantClosed := func(conn net.Conn, when string) {
			if _, err := io.Copy(io.Discard, conn); err != nil && !errors.Is(err, io.ErrClosedPipe) {
				t.Errorf("%s: %v", when, err)
			}
		}
		client, nfsd := n.connect()
		n.send(nfsd, recorded(t, "write-256k"))
		synctest.Wait()
		_ = client.Close()
		wantClosed(nfsd, "without its client")

		client, nfsd = n.connect()
		_ = nfsd.Close()
		wantClosed(client, "without nfsd")

		client, nfsd = n.connect()
		n.stop()
		wantClosed(client, "without the relay")
		wantClosed(nfsd, "without the relay")
	})
}

func TestAFailedAcceptDelaysTheNextOneButNotTheStop(t *testing.T) {
	simulate(t, v1alpha1.IOLimits{}, func(n *network) {
		failure := errors.New("too many open files")
		began := time.Now()
		n.failures <- failure
		n.connect()
		if waited := time.Since(began); waited != acceptPause {
			n.t.Errorf("the next client has waited for %v, want %v", waited, acceptPause)
		}

		n.failures <- failure
		synctest.Wait()
		began = time.Now()
		n.stop()
		if waited := time.Since(began); waited != 0 {
			n.t.Errorf("the stop has waited for %v", waited)
		}
	})
}
