package kube

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// A holder asks a storage node by writing to the status of its attachment there, and watches that attachment for the answer.

// retryPause follows a request or a watch that has failed.
const retryPause = time.Second

// question is what a holder wants to know of a storage node.
type question struct {
	// fields is the JSON that is merged into the attachment's status.
	fields string
	// asked and answered report whether a status has the question, and its answer.
	asked, answered func(*v1alpha1.NVMeVolumeAttachmentStatus) bool
}

// Holes implements mirror.Objects.
func (c *Client) Holes(ctx context.Context, leg record.Leg, since string) (v1alpha1.Holes, error) {
	id := string(uuid.NewUUID())
	defer func() {
		// The answer is large, so it is removed. If that fails, it goes with the attachment.
		_, _ = c.patchStatus(context.WithoutCancel(ctx), leg, `{"holesRequest":null,"holesSince":null,"holes":null}`)
	}()
	status, err := c.ask(ctx, leg, question{
		fields:   fmt.Sprintf(`{"holesRequest":%q,"holesSince":%q,"holes":null}`, id, since),
		asked:    func(s *v1alpha1.NVMeVolumeAttachmentStatus) bool { return s.HolesRequest == id },
		answered: func(s *v1alpha1.NVMeVolumeAttachmentStatus) bool { return s.Holes != nil && s.Holes.Request == id },
	})
	if err != nil {
		return v1alpha1.Holes{}, err
	}
	return *status.Holes, nil
}

// Count implements mirror.Objects.
func (c *Client) Count(ctx context.Context, leg record.Leg, request v1alpha1.CheckpointRequest) (counting bool, err error) {
	status, err := c.ask(ctx, leg, question{
		fields: fmt.Sprintf(`{"checkpointRequest":{"id":%q,"keep":%q}}`, request.ID, request.Keep),
		asked: func(s *v1alpha1.NVMeVolumeAttachmentStatus) bool {
			return s.CheckpointRequest != nil && s.CheckpointRequest.ID == request.ID
		},
		answered: func(s *v1alpha1.NVMeVolumeAttachmentStatus) bool {
			return s.Checkpoint != nil && s.Checkpoint.ID == request.ID
		},
	})
	if err != nil {
		return false, err
	}
	return status.Checkpoint.Counting, nil
}

// ask returns the status that has the answer. It repeats what fails, until ctx or the leg's attachment ends.
func (c *Client) ask(ctx context.Context, leg record.Leg, q question) (*v1alpha1.NVMeVolumeAttachmentStatus, error) {
	for {
		a, err := c.askOnce(ctx, leg, q)
		switch {
		case apierrors.IsNotFound(err), err == nil && a.Spec.AttachmentID != leg.AttachmentID:
			return nil, legs.ErrChanged
		case err == nil && q.answered(&a.Status):
			return &a.Status, nil
		}
		if ended := async.Sleep(ctx, retryPause); ended != nil {
			return nil, fmt.Errorf("the storage node of replica %s does not answer: %w", leg.Name, ended)
		}
	}
}

// askOnce returns the attachment as soon as it has the answer, has lost the question, or is not the leg's any more.
func (c *Client) askOnce(ctx context.Context, leg record.Leg, q question) (*v1alpha1.NVMeVolumeAttachment, error) {
	a := attachmentOf(leg)
	err := c.request(ctx, func(ctx context.Context) error { return c.client.Get(ctx, client.ObjectKeyFromObject(a), a) })
	if err != nil || a.Spec.AttachmentID != leg.AttachmentID || q.answered(&a.Status) {
		return a, err
	}
	if !q.asked(&a.Status) {
		a, err = c.patchStatus(ctx, leg, q.fields)
		if err != nil {
			return nil, err
		}
	}
	return c.awaitChange(ctx, a, func(now *v1alpha1.NVMeVolumeAttachment) bool { return q.answered(&now.Status) || !q.asked(&now.Status) })
}

// awaitChange watches an attachment from its version on, until done is true for it or it is deleted.
func (c *Client) awaitChange(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, done func(*v1alpha1.NVMeVolumeAttachment) bool) (*v1alpha1.NVMeVolumeAttachment, error) {
	events, err := c.client.Watch(ctx, &v1alpha1.NVMeVolumeAttachmentList{}, &client.ListOptions{
		Namespace: a.Namespace, FieldSelector: fields.OneTermEqualSelector("metadata.name", a.Name), Raw: &metav1.ListOptions{ResourceVersion: a.ResourceVersion},
	})
	if err != nil {
		return nil, err
	}
	defer events.Stop()
	for event := range events.ResultChan() {
		now, isAttachment := event.Object.(*v1alpha1.NVMeVolumeAttachment)
		if isAttachment && (event.Type == watch.Deleted || done(now)) {
			return now, nil
		}
	}
	return nil, errors.New("the watch has ended")
}

// patchStatus returns the attachment as it is afterwards.
func (c *Client) patchStatus(ctx context.Context, leg record.Leg, status string) (*v1alpha1.NVMeVolumeAttachment, error) {
	a := attachmentOf(leg)
	return a, c.request(ctx, func(ctx context.Context) error {
		return c.client.Status().Patch(ctx, a, client.RawPatch(types.MergePatchType, []byte(`{"status":`+status+`}`)))
	})
}

// attachmentOf returns an object that has only the name of a leg's attachment.
func attachmentOf(leg record.Leg) *v1alpha1.NVMeVolumeAttachment {
	return &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: leg.Attachment.Namespace, Name: leg.Attachment.Name}}
}
