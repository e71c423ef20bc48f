package throttle

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"sync"
	"time"
)

const (
	// markSize is that of the length before each message on a connection. Its highest bit marks the last fragment.
	markSize     = 4
	lastFragment = 1 << 31
	// maxWriteReply is more than any reply to a write needs. Longer messages pass unread.
	maxWriteReply = 1024
	// maxDelayed is the most slots that nfsd gives to a session. A client needs a few replies to follow maxSlots.
	maxDelayed = 2048
	// maxSlots bounds how far a client gets ahead of the limits.
	maxSlots = 16
	// maxDelay is half of a lease. A client cannot renew that while all its slots wait, nor while it recovers from a lost
	// connection, for which it first waits for all replies.
	maxDelay = 15 * time.Second
	// acceptPause follows a connection that could not be accepted.
	acceptPause = 100 * time.Millisecond
)

// Relay passes the connections of clients on to nfsd.
type Relay struct {
	Limiter *Limiter
	Dial    func(context.Context) (net.Conn, error)
}

// Serve returns when ctx has ended, and the listener and all connections are closed.
func (r Relay) Serve(ctx context.Context, listener net.Listener) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() {
		<-ctx.Done()
		_ = listener.Close()
	})
	for ctx.Err() == nil {
		client, err := listener.Accept()
		if err == nil {
			running.Go(func() { r.connect(ctx, client) })
			continue
		}
		select {
		case <-ctx.Done():
		case <-time.After(acceptPause):
		}
	}
}

// connect ends both connections when one fails. The client then connects again, and repeats what has no reply.
func (r Relay) connect(ctx context.Context, client net.Conn) {
	server, err := r.Dial(ctx)
	if err != nil {
		_ = client.Close()
		return
	}
	ctx, end := context.WithCancel(ctx)
	defer end()
	out := &replies{client: client, delayed: make(chan delayedReply, maxDelayed)}
	var running sync.WaitGroup
	for _, part := range []func() error{
		func() error { return forwardCalls(server, client) },
		func() error { return out.forward(ctx, server) },
		func() error { return out.release(ctx, r.Limiter) },
	} {
		running.Go(func() {
			_ = part() // a connection that ends is no news
			end()
		})
	}
	<-ctx.Done()
	_ = client.Close()
	_ = server.Close()
	running.Wait()
}

func forwardCalls(server io.Writer, client io.Reader) error {
	_, err := io.Copy(server, client)
	return err
}

// replies go to one client. All others overtake the delayed ones.
type replies struct {
	delayed chan delayedReply
	// mutex keeps each message whole.
	mutex  sync.Mutex
	client io.Writer
}

type delayedReply struct {
	record  []byte
	written int64
	latest  time.Time
}

// forward relies on nfsd, which sends each message as one fragment.
func (r *replies) forward(ctx context.Context, server io.Reader) error {
	for {
		mark := make([]byte, markSize)
		if _, err := io.ReadFull(server, mark); err != nil {
			return err
		}
		length := int64(binary.BigEndian.Uint32(mark) &^ lastFragment)
		head := make([]byte, min(length, maxWriteReply))
		if _, err := io.ReadFull(server, head); err != nil {
			return err
		}
		parsed := parseReply(head)
		parsed.limitSlots(maxSlots)
		record := slices.Concat(mark, head)
		if !parsed.isWrite || length > maxWriteReply {
			if err := r.send(record, server, length-int64(len(head))); err != nil {
				return err
			}
			continue
		}
		select {
		case r.delayed <- delayedReply{record, parsed.written, time.Now().Add(maxDelay)}:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// release waits for one reply at a time, so the connections take turns.
func (r *replies) release(ctx context.Context, limiter *Limiter) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case reply := <-r.delayed:
			limiter.Wait(ctx, reply.written, reply.latest)
			if err := r.send(reply.record, nil, 0); err != nil {
				return err
			}
		}
	}
}

// send writes the start of a message, and then what remains of it at the server.
func (r *replies) send(start []byte, server io.Reader, remaining int64) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if _, err := r.client.Write(start); err != nil || remaining == 0 {
		return err
	}
	_, err := io.CopyN(r.client, server, remaining)
	return err
}
