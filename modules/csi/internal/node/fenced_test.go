package node_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// ended is what the control plane answers.
type ended struct {
	is  bool
	err error
}

func (e ended) Ended(context.Context, string, string) (bool, error) { return e.is, e.err }

func TestOnlyADeadConnectionWithoutAttachmentIsEnded(t *testing.T) {
	for name, c := range map[string]struct {
		state  string
		answer ended
		want   int
	}{
		"live":                {"live", ended{is: true}, 1},
		"storage is away":     {"connecting", ended{}, 1},
		"API server is away":  {"connecting", ended{true, errors.New("no answer")}, 1},
		"attachment is ended": {"connecting", ended{is: true}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHost(t)
			h.must(h.stage())
			h.must(h.publish())
			h.must(h.kernel.SetState(nqnOf(uid), c.state))
			h.server().DisconnectFenced(t.Context(), c.answer)
			if got := h.kernel.Controllers(nqnOf(uid)); got != c.want {
				t.Errorf("%d controllers are left, want %d", got, c.want)
			}
			h.must(h.unpublish())
			h.must(h.unstage())
			h.wantNothing()
		})
	}
}

func TestOnlyASilentDatasetWithoutAttachmentIsAbandoned(t *testing.T) {
	for name, c := range map[string]struct {
		silent bool
		answer ended
		mounts int
	}{
		"it answers":          {false, ended{is: true}, 2},
		"storage is away":     {true, ended{}, 2},
		"API server is away":  {true, ended{true, errors.New("no answer")}, 2},
		"attachment is ended": {true, ended{is: true}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			h, patience := newHost(t), time.Hour
			h.must(h.useDataset("first"))
			if c.silent {
				patience = time.Millisecond
				h.fs.Fault = func(op string) error {
					if strings.HasPrefix(op, "statfs ") {
						<-t.Context().Done()
					}
					return nil
				}
			}
			h.server().AbandonFenced(t.Context(), c.answer, patience)
			if got := h.fs.Mounts(); len(got) != c.mounts {
				t.Errorf("mounts %v, want %d", got, c.mounts)
			}
			h.must(h.unpublish())
			h.must(h.unstage())
			h.wantNothing()
		})
	}
}
