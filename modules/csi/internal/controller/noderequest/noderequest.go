// Package noderequest asks the nodes that use a volume to flush it, to freeze it, or to expand its filesystem.
// A request is an annotation of the node's attachment, and the node's plugin answers in the attachment's status.
package noderequest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// Sender sends requests to nodes and waits for their answers.
type Sender struct{ store *store.Store }

// NewSender returns a Sender.
func NewSender(s *store.Store) *Sender { return &Sender{store: s} }

// question is one request to one node.
type question struct {
	annotation string
	// value returns the annotation's new value, given its current one. An empty value removes the annotation.
	value func(current string) string
	// answered reports whether the node has answered, and returns the error that the node reports.
	answered func(*v1alpha1.NVMeVolumeAttachment) (bool, error)
}

// writers returns an attachment for each node whose pods may write to a volume.
func (s *Sender) writers(ctx context.Context, volume handle.Handle) ([]v1alpha1.NVMeVolumeAttachment, error) {
	v, err := s.store.ExistingVolume(ctx, volume)
	if err != nil {
		return nil, err
	}
	if v.GetAccessMode() == v1alpha1.ReadOnlyMany {
		return nil, nil
	}
	return s.store.Layout(v).NodeAttachments(ctx)
}

// ask puts a question to the node of an attachment, and waits for the answer.
func (s *Sender) ask(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, q question) error {
	nodeID := a.Spec.NodeID
	node, err := s.store.Node(ctx, nodeID)
	if err != nil || !node.Quiesces {
		return fmt.Errorf("node %s: its plugin does not run, or is too old", nodeID)
	}
	watch := s.store.Attachments.Watch(a.Name)
	defer watch.Close()
	err = retry.RetryOnConflict(retry.DefaultRetry, func() error { return s.annotate(ctx, a, q) })
	if err == nil {
		_, err = watch.Until(ctx, a, q.answered, nil)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("node %s has not answered in time", nodeID)
	}
	if err != nil {
		return fmt.Errorf("node %s: %w", nodeID, err)
	}
	return nil
}

func (s *Sender) annotate(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, q question) error {
	base, err := s.store.Attachments.Get(ctx, s.store.Live, a.Name)
	if err != nil {
		return err
	}
	if base.UID != a.UID {
		return await.ErrVanished
	}
	changed := base.DeepCopy()
	if value := q.value(base.Annotations[q.annotation]); value == "" {
		delete(changed.Annotations, q.annotation)
	} else {
		metav1.SetMetaDataAnnotation(&changed.ObjectMeta, q.annotation, value)
	}
	return s.store.Client.Patch(ctx, changed, store.PatchFrom(base))
}

// errorOf turns the error text of a node's answer into an error, which is nil for an empty text.
func errorOf(text string) error {
	if text == "" {
		return nil
	}
	return errors.New(text)
}

// withStepTimeout bounds one step of a call, and leaves at least half of the call's time to the rest.
func withStepTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if deadline, bounded := ctx.Deadline(); bounded {
		timeout = min(timeout, time.Until(deadline)/2)
	}
	return context.WithTimeout(ctx, timeout)
}

// InParallel calls do for all indexes below count at once, and returns the errors in the order of the indexes.
func InParallel(count int, do func(i int) error) []error {
	failures := make([]error, count)
	var calls sync.WaitGroup
	for i := range count {
		calls.Go(func() { failures[i] = do(i) })
	}
	calls.Wait()
	return failures
}
