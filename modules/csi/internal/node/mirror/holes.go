package mirror

import (
	"context"
	"encoding/json"
	"sort"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// holes has those of each replica that a job compares. Where all of them have one, they are equal. What pods write
// there after the holes were asked for goes to all of them.
type holes [][]v1alpha1.ByteRange

// skip returns the first chunk from this one on in which a replica may have data.
func (all holes) skip(offset, size int64) int64 {
	end := size
	for _, ranges := range all {
		i := sort.Search(len(ranges), func(i int) bool { return ranges[i].Offset > offset }) - 1
		if i < 0 {
			return offset
		}
		end = min(end, ranges[i].Offset+ranges[i].Length)
	}
	return max(offset, end/chunkSize*chunkSize)
}

// holesPatience is how long a job waits for the holes before it begins without them.
const holesPatience = time.Second

// askForHoles gives the job the holes of these legs when they arrive.
func (v *volume) askForHoles(ctx context.Context, j *job, legs []Leg) {
	found, done := make(holes, len(legs)), make(chan struct{})
	var questions []func() error
	for i, leg := range legs {
		questions = append(questions, func() (err error) {
			found[i], err = v.Objects.Holes(ctx, leg)
			return err
		})
	}
	go func() {
		defer close(done)
		if together(questions...) == nil {
			j.holes.Store(&found)
		}
	}()
	select {
	case <-done:
	case <-time.After(holesPatience):
	}
}

// The pause between two reads of an attachment that has no answer yet grows from the first to the longest.
// A node does not watch its attachments.
const firstHolesPause, longestHolesPause = 200 * time.Millisecond, 30 * time.Second

// Holes implements Objects. It repeats what fails, until ctx ends.
func (c *Client) Holes(ctx context.Context, leg Leg) ([]v1alpha1.ByteRange, error) {
	request := string(uuid.NewUUID())
	defer func() { _ = c.requestHoles(context.WithoutCancel(ctx), leg, nil) }() // the answer is large, and goes with the attachment otherwise
	for pause := firstHolesPause; ; pause = min(pause*5/4, longestHolesPause) {
		a, key := &v1alpha1.NVMeVolumeAttachment{}, client.ObjectKey{Namespace: leg.Attachment.Namespace, Name: leg.Attachment.Name}
		switch err := c.request(ctx, func(ctx context.Context) error { return c.client.Get(ctx, key, a) }); {
		case err != nil, a.Spec.AttachmentID != leg.AttachmentID:
		case a.Status.Holes != nil && a.Status.Holes.Request == request:
			return a.Status.Holes.Ranges, nil
		case a.Status.HolesRequest != request:
			_ = c.requestHoles(ctx, leg, &request) // the next read shows whether it was written
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(pause):
		}
	}
}

// requestHoles replaces the request of a leg's attachment, and removes the answer. Nil removes both.
func (c *Client) requestHoles(ctx context.Context, leg Leg, request *string) error {
	patch, err := json.Marshal(map[string]map[string]*string{"status": {"holesRequest": request, "holes": nil}})
	if err != nil {
		return err
	}
	a := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: leg.Attachment.Namespace, Name: leg.Attachment.Name}}
	return c.request(ctx, func(ctx context.Context) error {
		return c.client.Status().Patch(ctx, a, client.RawPatch(types.MergePatchType, patch))
	})
}
