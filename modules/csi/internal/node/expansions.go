package node

import (
	"context"
	"strconv"
	"strings"

	"github.com/go-logr/logr"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// ExpansionAnswers writes the status of attachments; attachment.Client is one.
type ExpansionAnswers interface {
	AnswerExpansion(context.Context, *v1alpha1.NVMeVolumeAttachment, v1alpha1.Expansion) error
}

// Expansions does for the volume of an NFS server what NodeExpandVolume does for others. It is an attachment.Observer.
type Expansions struct {
	Server  *Server
	Answers ExpansionAnswers
	Log     logr.Logger

	// begun has the last request of each attachment.
	begun map[types.UID]string
}

// Observe implements attachment.Observer. The controller asks again if it gets no answer.
func (e *Expansions) Observe(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) {
	request := a.Annotations[v1alpha1.ExpandRequestAnnotation]
	answered := a.Status.Expansion != nil && a.Status.Expansion.Request == request
	if request == "" || answered || request == e.begun[a.UID] {
		return
	}
	if e.begun == nil {
		e.begun = map[types.UID]string{}
	}
	e.begun[a.UID] = request
	go func() {
		answer := v1alpha1.Expansion{Request: request}
		if err := e.expand(ctx, layer.VolumeOf(a.VolumeHandle()), request); err != nil {
			answer.Error = status.Convert(err).Message()
		}
		if err := e.Answers.AnswerExpansion(ctx, a, answer); err != nil {
			e.Log.Error(err, "an expansion was not reported", "volume", a.VolumeHandle().Name)
		}
	}()
}

// Forget implements attachment.Observer.
func (e *Expansions) Forget(a *v1alpha1.NVMeVolumeAttachment) { delete(e.begun, a.UID) }

func (e *Expansions) expand(ctx context.Context, v layer.Volume, request string) error {
	text, _, _ := strings.Cut(request, "/")
	size, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return err
	}
	return e.Server.change(ctx, v, func(ctx context.Context, volume *stack.Stack) error {
		record, found, err := e.Server.host.Records.Load(v.ID)
		if err != nil || !found {
			return err // the next stage expands the filesystem
		}
		_, err = volume.Expand(ctx, record.StagingPath, size, 0)
		return err
	})
}
