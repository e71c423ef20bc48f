// Package trim discards the free space of a mounted filesystem, when an annotation of its attachment asks for it.
package trim

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
)

const (
	// stepSize is how much of a filesystem one call trims. It can be neither interrupted nor unmounted meanwhile.
	stepSize = 1 << 30
	// pause is how long a trim waits for a volume that is not mounted or does not answer, or for the API server.
	pause = 5 * time.Second
)

// Kernel has the effect.
type Kernel interface {
	// Trim returns io.EOF for a range that begins beyond the filesystem.
	Trim(t quiesce.Target, offset, length int64) error
}

// Answers writes the status of attachments; attachment.Client is one.
type Answers interface {
	AnswerTrim(context.Context, *v1alpha1.NVMeVolumeAttachment, v1alpha1.Trim) error
}

// Server is an attachment.Observer.
type Server struct {
	Kernel  Kernel
	Stacks  quiesce.Stacks
	Answers Answers
	Log     logr.Logger

	running map[types.UID]job
}

type job struct {
	request string
	stop    context.CancelFunc
}

// Observe implements attachment.Observer.
func (s *Server) Observe(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) {
	request := a.Annotations[v1alpha1.TrimRequestAnnotation]
	if answer := a.Status.Trim; answer != nil && answer.Request == request || v1alpha1.Deleting(a) {
		request = ""
	}
	if request == s.running[a.UID].request {
		return
	}
	s.Forget(a)
	if request == "" {
		return
	}
	if s.running == nil {
		s.running = map[types.UID]job{}
	}
	ctx, stop := context.WithCancel(ctx)
	s.running[a.UID] = job{request, stop}
	go s.answer(ctx, a, request)
}

// Forget implements attachment.Observer.
func (s *Server) Forget(a *v1alpha1.NVMeVolumeAttachment) {
	if j, found := s.running[a.UID]; found {
		j.stop()
		delete(s.running, a.UID)
	}
}

func (s *Server) answer(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, request string) {
	answer := v1alpha1.Trim{Request: request}
	if err := s.trim(ctx, a); ctx.Err() != nil {
		return
	} else if err != nil {
		answer.Error = err.Error()
	}
	_ = wait.PollUntilContextCancel(ctx, pause, true, func(ctx context.Context) (bool, error) {
		err := s.Answers.AnswerTrim(ctx, a, answer)
		if err != nil && ctx.Err() == nil {
			s.Log.Error(err, "a trim is not reported yet", "volume", a.VolumeHandle().Name)
		}
		return err == nil, nil
	})
}

// trim sees that the storage answers before each step.
func (s *Server) trim(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) error {
	for offset := int64(0); ; offset += stepSize {
		err := wait.PollUntilContextCancel(ctx, pause, true, func(ctx context.Context) (bool, error) {
			t, err := s.Stacks.Locate(ctx, a.VolumeHandle())
			if err != nil || t == (quiesce.Target{}) || ctx.Err() != nil {
				return false, ctx.Err()
			}
			if err = s.Kernel.Trim(t, offset, stepSize); errors.Is(err, fs.ErrNotExist) {
				return false, nil // it was just unmounted
			}
			return true, err
		})
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}
