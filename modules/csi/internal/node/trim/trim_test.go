package trim

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
)

// node has a filesystem of three steps, each of which takes a minute. It is mounted after a minute.
type node struct {
	began   time.Time
	failure error

	mu      sync.Mutex
	trimmed int64
	answers []v1alpha1.Trim
}

func (n *node) Locate(context.Context, handle.Handle) (t quiesce.Target, _ error) {
	if time.Since(n.began) >= time.Minute {
		t.Path = "/staged"
	}
	return t, nil
}

func (n *node) Trim(_ quiesce.Target, offset, length int64) error {
	if offset >= 3*stepSize {
		return io.EOF
	}
	<-time.After(time.Minute)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.trimmed += length
	return n.failure
}

func (n *node) AnswerTrim(_ context.Context, _ *v1alpha1.NVMeVolumeAttachment, t v1alpha1.Trim) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.answers = append(n.answers, t)
	return nil
}

func TestATrim(t *testing.T) {
	for name, c := range map[string]struct {
		failure             error
		answered, withdrawn bool
		steps               int64
		answers             []v1alpha1.Trim
	}{
		"waits for the mount, and runs once": {steps: 3, answers: []v1alpha1.Trim{{Request: "r"}}},
		"reports a failure":                  {failure: errors.New("no discards"), steps: 1, answers: []v1alpha1.Trim{{Request: "r", Error: "no discards"}}},
		"stops when it is withdrawn":         {withdrawn: true, steps: 1},
		"is not repeated by the next plugin": {answered: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			n, a := &node{began: time.Now(), failure: c.failure}, &v1alpha1.NVMeVolumeAttachment{}
			s := &Server{Kernel: n, Stacks: n, Answers: n}
			if a.Annotations = map[string]string{v1alpha1.TrimRequestAnnotation: "r"}; c.answered {
				a.Status.Trim = &v1alpha1.Trim{Request: "r"}
			}
			s.Observe(t.Context(), a)
			<-time.After(90 * time.Second)
			if a = a.DeepCopy(); c.withdrawn {
				a.Annotations = nil
			}
			s.Observe(t.Context(), a)
			<-time.After(time.Hour)
			if synctest.Wait(); n.trimmed != c.steps*stepSize || !slices.Equal(n.answers, c.answers) {
				t.Errorf("%s: %d steps, and the answers %v", name, n.trimmed/stepSize, n.answers)
			}
		})
	}
}
