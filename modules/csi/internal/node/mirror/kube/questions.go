package kube

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// A holder asks a storage node by writing to the status of its attachment there, and reads the answer in the same place.

// The pause between two reads of an attachment that has no answer yet grows from the first to the longest.
// A node does not watch its attachments.
const firstAnswerPause, longestAnswerPause = 200 * time.Millisecond, 30 * time.Second

// Holes implements mirror.Objects.
func (c *Client) Holes(ctx context.Context, leg record.Leg, since string) (answer v1alpha1.Holes, err error) {
	request := string(uuid.NewUUID())
	// The answer is large, and goes with the attachment otherwise.
	defer func() {
		_ = c.patchStatus(context.WithoutCancel(ctx), leg, `{"holesRequest":null,"holesSince":null,"holes":null}`)
	}()
	question := fmt.Sprintf(`{"holesRequest":%q,"holesSince":%q,"holes":null}`, request, since)
	err = c.ask(ctx, leg, question, func(status *v1alpha1.NVMeVolumeAttachmentStatus) (asked, answered bool) {
		if answered = status.Holes != nil && status.Holes.Request == request; answered {
			answer = *status.Holes
		}
		return status.HolesRequest == request, answered
	})
	return answer, err
}

// Count implements mirror.Objects.
func (c *Client) Count(ctx context.Context, leg record.Leg, request v1alpha1.CheckpointRequest) (counting bool, err error) {
	question := fmt.Sprintf(`{"checkpointRequest":{"id":%q,"keep":%q}}`, request.ID, request.Keep)
	err = c.ask(ctx, leg, question, func(status *v1alpha1.NVMeVolumeAttachmentStatus) (asked, answered bool) {
		answered = status.Checkpoint != nil && status.Checkpoint.ID == request.ID
		counting = answered && status.Checkpoint.Counting
		return status.CheckpointRequest != nil && status.CheckpointRequest.ID == request.ID, answered
	})
	return counting, err
}

// ask repeats what fails, until ctx or the attachment ends.
func (c *Client) ask(ctx context.Context, leg record.Leg, question string, read func(*v1alpha1.NVMeVolumeAttachmentStatus) (asked, answered bool)) error {
	for pause := firstAnswerPause; ; pause = min(pause*5/4, longestAnswerPause) {
		a, key := &v1alpha1.NVMeVolumeAttachment{}, client.ObjectKey{Namespace: leg.Attachment.Namespace, Name: leg.Attachment.Name}
		err := c.request(ctx, func(ctx context.Context) error { return c.client.Get(ctx, key, a) })
		switch asked, answered := read(&a.Status); {
		case client.IgnoreNotFound(err) != nil:
		case a.Spec.AttachmentID != leg.AttachmentID:
			return legs.ErrChanged
		case answered:
			return nil
		case !asked:
			_ = c.patchStatus(ctx, leg, question) // the next read shows whether it was written
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the storage node of replica %s does not answer: %w", leg.Name, ctx.Err())
		case <-time.After(pause):
		}
	}
}

func (c *Client) patchStatus(ctx context.Context, leg record.Leg, fields string) error {
	a := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: leg.Attachment.Namespace, Name: leg.Attachment.Name}}
	return c.request(ctx, func(ctx context.Context) error {
		return c.client.Status().Patch(ctx, a, client.RawPatch(types.MergePatchType, []byte(`{"status":`+fields+`}`)))
	})
}
