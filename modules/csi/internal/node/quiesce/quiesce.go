// Package quiesce flushes and freezes staged volumes for their snapshots, when an annotation of their attachment asks for it.
//
// A freeze ends when its request is withdrawn, after v1alpha1.MaxFreezeSeconds, when the plugin stops, and when it starts
// again after a kill. Only the first of these needs the API server.
package quiesce

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/limits"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
)

// answerTimeout bounds the write of an answer. Without one, the controller goes on as for a silent node.
const answerTimeout = 10 * time.Second

// Stacks finds staged volumes; stack.Host is one.
type Stacks interface {
	// Locate returns an error for a volume whose storage does not answer.
	Locate(ctx context.Context, volume handle.Handle) (Target, error)
}

// Answers writes the status of attachments; attachment.Client is one.
type Answers interface {
	AnswerFlush(context.Context, *v1alpha1.NVMeVolumeAttachment, v1alpha1.Flush) error
	AnswerFreeze(context.Context, *v1alpha1.NVMeVolumeAttachment, v1alpha1.Freeze) error
}

// Server answers the requests of one node. It is an attachment.Observer.
type Server struct {
	Freezer Freezer
	Stacks  Stacks
	Answers Answers
	// Limits may be nil.
	Limits *limits.Keeper
	Log    logr.Logger

	attachments map[types.UID]*requests
	freezes     sync.WaitGroup
}

// requests are the latest ones of an attachment.
type requests struct {
	flush atomic.Int64
	// flushing guards flushed.
	flushing sync.Mutex
	flushed  int64

	freeze   string
	withdraw context.CancelCauseFunc
	freezing sync.Mutex
}

var errWithdrawn = errors.New("the request was withdrawn")

// Observe starts what a new state of an attachment asks for, and does not wait for that.
func (s *Server) Observe(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) {
	if s.attachments == nil {
		s.attachments = map[types.UID]*requests{}
	}
	r := s.attachments[a.UID]
	if r == nil {
		r = &requests{withdraw: func(error) {}}
		s.attachments[a.UID] = r
		r.flush.Store(ptr.Deref(a.Status.Flush, v1alpha1.Flush{}).Request)
		if before := a.Status.Freeze; before != nil {
			r.freeze = before.Request
			if !before.Ended {
				s.freezes.Go(func() { s.answerEnd(ctx, a, *before, errors.New("the node's plugin was restarted")) })
			}
		}
	}
	if request, err := strconv.ParseInt(a.Annotations[v1alpha1.FlushRequestAnnotation], 10, 64); err == nil && r.flush.Swap(request) != request {
		go s.flush(ctx, a, r)
	}
	request := a.Annotations[v1alpha1.FreezeRequestAnnotation]
	if request == r.freeze {
		return
	}
	r.withdraw(errWithdrawn)
	r.freeze = request
	if request != "" {
		ctx, r.withdraw = context.WithCancelCause(ctx)
		s.freezes.Go(func() {
			r.freezing.Lock()
			defer r.freezing.Unlock()
			answer := v1alpha1.Freeze{Request: request, ID: string(uuid.NewUUID())}
			s.answerEnd(ctx, a, answer, s.freeze(ctx, a, answer))
		})
	}
}

// Forget ends the freeze of an attachment that is gone.
func (s *Server) Forget(a *v1alpha1.NVMeVolumeAttachment) {
	if r := s.attachments[a.UID]; r != nil {
		r.withdraw(errors.New("the attachment was deleted"))
		delete(s.attachments, a.UID)
	}
}

// Wait returns when nothing is frozen any more.
func (s *Server) Wait() { s.freezes.Wait() }

// flush answers all requests that have come before it begins.
func (s *Server) flush(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, r *requests) {
	r.flushing.Lock()
	defer r.flushing.Unlock()
	request := r.flush.Load()
	if request == r.flushed {
		return
	}
	r.flushed = request
	t, err := s.locateAfterFailover(ctx, a.VolumeHandle())
	if err == nil && t != (Target{}) {
		restore := s.Limits.Lift(ctx, a.VolumeHandle())
		err = s.Freezer.Flush(t)
		restore()
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	if err := s.Answers.AnswerFlush(ctx, a, v1alpha1.Flush{Request: request, Error: textOf(err)}); err != nil {
		s.Log.Error(err, "a flush was not reported", "volume", a.VolumeHandle().Name)
	}
}

// failoverPatience leaves a flush some of the 30 s for which the controller waits.
const failoverPatience, failoverPoll = 20 * time.Second, 500 * time.Millisecond

// locateAfterFailover waits while a mirror gives up a replica, as it also does at the end of a migration.
func (s *Server) locateAfterFailover(ctx context.Context, volume handle.Handle) (t Target, err error) {
	_ = wait.PollUntilContextTimeout(ctx, failoverPoll, failoverPatience, true, func(context.Context) (bool, error) {
		t, err = s.Stacks.Locate(ctx, volume)
		return !errors.Is(err, mirror.ErrAway), nil
	})
	return t, err
}

// freeze returns nil only if nothing was written between its first answer and the withdrawal of the request.
func (s *Server) freeze(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, answer v1alpha1.Freeze) error {
	t, err := s.Stacks.Locate(ctx, a.VolumeHandle())
	if err = cmp.Or(err, context.Cause(ctx)); err != nil {
		return err
	}
	defer s.Limits.Lift(ctx, a.VolumeHandle())()
	ctx, cancel := context.WithTimeoutCause(ctx, v1alpha1.MaxFreezeSeconds*time.Second, fmt.Errorf("the freeze has reached its limit of %d s", v1alpha1.MaxFreezeSeconds))
	defer cancel()
	err = s.Freezer.while(t, answer.ID, func() error {
		if err := s.Answers.AnswerFreeze(ctx, a, answer); err != nil && ctx.Err() == nil {
			return err
		}
		<-ctx.Done()
		if !errors.Is(context.Cause(ctx), errWithdrawn) {
			return context.Cause(ctx)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if now, err := s.Stacks.Locate(context.WithoutCancel(ctx), a.VolumeHandle()); err != nil || now != t {
		return cmp.Or(err, errors.New("the volume was staged or unstaged meanwhile"))
	}
	return nil
}

func (s *Server) answerEnd(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, answer v1alpha1.Freeze, failure error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), answerTimeout)
	defer cancel()
	answer.Ended, answer.Error = true, textOf(failure)
	if err := errors.Join(failure, s.Answers.AnswerFreeze(ctx, a, answer)); err != nil {
		s.Log.Error(err, "a freeze has failed", "volume", a.VolumeHandle().Name)
	}
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return fmt.Sprintf("%.*s", v1alpha1.MaxQuiesceError, err)
}
