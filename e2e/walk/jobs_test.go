package walk

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	// The timeout of a call only decides how soon it says what it waits for. It doubles with each attempt.
	firstTimeout, longestTimeout = time.Second, 16 * time.Second
	retryPause                   = 100 * time.Millisecond
)

// A job is the work of a sidecar on one request. It goes on in the background, while the walk does other things.
type job struct {
	// attempted is closed after the first attempt, and ended after the last.
	attempted, ended chan struct{}
	// failures has the latest error that nobody has read.
	failures chan error
	cancel   context.CancelFunc
}

// startJob repeats an attempt until it returns nil.
func (c *cluster) startJob(attempt func(context.Context) error) *job {
	ctx, cancel := context.WithCancel(c.t.Context())
	j := &job{attempted: make(chan struct{}), ended: make(chan struct{}), failures: make(chan error, 1), cancel: cancel}
	c.t.Cleanup(j.stop)
	go j.run(ctx, attempt)
	return j
}

func (j *job) run(ctx context.Context, attempt func(context.Context) error) {
	defer close(j.ended)
	for timeout := firstTimeout; ctx.Err() == nil; timeout = min(2*timeout, longestTimeout) {
		call, cancel := context.WithTimeout(ctx, timeout)
		err := attempt(call)
		cancel()
		if timeout == firstTimeout {
			close(j.attempted)
		}
		if err == nil {
			return
		}
		select {
		case <-j.failures:
		default:
		}
		j.failures <- err
		select {
		case <-ctx.Done():
		case <-time.After(retryPause):
		}
	}
}

func (j *job) stop() {
	j.cancel()
	<-j.ended
}

func (j *job) hasEnded() bool {
	select {
	case <-j.ended:
		return true
	default:
		return false
	}
}

// hopeless are the codes that no request of the walk deserves, unless it expects a refusal.
var hopeless = []codes.Code{codes.InvalidArgument, codes.OutOfRange, codes.AlreadyExists, codes.NotFound, codes.Internal}

// replicaSuffix is new with each attempt, and must not count as progress.
var replicaSuffix = regexp.MustCompile(`-r[0-9a-f]{16}`)

// awaitJob waits until a job ends, or has an error with the refusal in it. A job that is refused goes on.
func (c *cluster) awaitJob(what string, j *job, refusal string) (refused bool) {
	c.t.Helper()
	c.until(what, func(ctx context.Context) (string, error) {
		var err error
		select {
		case <-j.ended:
			return "", nil
		case <-ctx.Done():
			return "", ctx.Err()
		case err = <-j.failures:
		}
		refused = refusal != "" && strings.Contains(err.Error(), refusal)
		switch {
		case refused:
			return "", nil
		case slices.Contains(hopeless, status.Code(err)):
			return "", err
		}
		return replicaSuffix.ReplaceAllString(err.Error(), ""), nil
	})
	return refused
}
