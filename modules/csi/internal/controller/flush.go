package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/controller/protection"
)

// flushPatience is how long a node may take to flush a volume.
const flushPatience = 30 * time.Second

// within bounds a step of a call, and leaves at least half of the call's time to the rest.
func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if deadline, bounded := ctx.Deadline(); bounded {
		limit = min(limit, time.Until(deadline)/2)
	}
	return context.WithTimeout(ctx, limit)
}

// each calls do for all indexes at once, and returns the errors in their order.
func each(count int, do func(int) error) []error {
	failures := make([]error, count)
	var calls sync.WaitGroup
	for i := range count {
		calls.Go(func() { failures[i] = do(i) })
	}
	calls.Wait()
	return failures
}

// writers returns an attachment for each node whose pods may write to a volume.
func (s *Server) writers(ctx context.Context, volume handle.Handle) ([]v1alpha1.NVMeVolumeAttachment, error) {
	v, err := s.existingVolume(ctx, volume)
	if err != nil || v.GetAccessMode() == v1alpha1.ReadOnlyMany {
		return nil, err
	}
	m := model.Of(v)
	if m.Mirror == nil {
		return s.cachedAttachments(ctx, volume.UID)
	} else if m.Holder == nil {
		return nil, nil
	}
	for _, r := range m.Current() {
		all, err := s.cachedAttachments(ctx, string(r.UID))
		if err != nil {
			return nil, err
		}
		ofHolder := func(a v1alpha1.NVMeVolumeAttachment) bool { return a.Spec.AttachmentID == r.AttachmentID }
		if slices.ContainsFunc(all, ofHolder) {
			// A second node has an attachment too until it has moved to the relay.
			return slices.DeleteFunc(all, func(a v1alpha1.NVMeVolumeAttachment) bool { return !ofHolder(a) && v1alpha1.Deleting(&a) }), nil
		}
	}
	return nil, refusef(errNotYet, "node %s is being attached to %s, or detached", m.Holder.NodeID, volume.Name)
}

// ask changes an annotation of an attachment to what value makes of it, and waits for the node's answer. An empty value removes it.
func (s *Server) ask(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, annotation string, value func(string) string,
	answered func(*v1alpha1.NVMeVolumeAttachment) (bool, error),
) error {
	key, uid, node := client.ObjectKeyFromObject(a), a.UID, a.Spec.NodeID
	if registered, err := s.knownNode(ctx, node); err != nil || !registered.quiesces {
		return fmt.Errorf("node %s: its plugin does not run, or is too old", node)
	}
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		base := newAttachment()
		if err := s.live.Get(ctx, key, base); err != nil || base.UID != uid {
			return cmp.Or(err, await.ErrVanished)
		}
		changed := base.DeepCopy()
		metav1.SetMetaDataAnnotation(&changed.ObjectMeta, annotation, value(base.Annotations[annotation]))
		if changed.Annotations[annotation] == "" {
			delete(changed.Annotations, annotation)
		}
		return s.client.Patch(ctx, changed, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}))
	})
	if err == nil {
		_, err = s.attachments.WaitFor(ctx, key, await.Present(uid, answered))
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("node %s has not answered in time", node)
	} else if err != nil {
		return fmt.Errorf("node %s: %w", node, err)
	}
	return nil
}

func errorOf(text string) error {
	if text == "" {
		return nil
	}
	return errors.New(text)
}

// flush has the nodes that use a volume write out what they have cached, and returns the value of ConsistencyAnnotation
// for a copy that is taken afterwards. If a node does not do so, the copy is taken all the same, and its requester gets an event.
func (s *Server) flush(ctx context.Context, volume handle.Handle, by requester) string {
	patience, cancel := within(ctx, flushPatience)
	defer cancel()
	// What the clients of a shared volume write out is in the page cache of its server's node at first.
	clients, unlisted := shares{s}.clients(patience, volume)
	forClients, stop := within(patience, flushPatience)
	defer stop()
	err := errors.Join(unlisted, s.flushAll(forClients, clients))
	writers, unlisted := s.writers(patience, volume)
	if err = errors.Join(err, unlisted, s.flushAll(patience, writers), secondNodes{s}.unflushed(patience, volume)); err == nil {
		return v1alpha1.ConsistencyFlushed
	}
	s.warn(ctx, by, v1alpha1.ConsistencyCrash, fmt.Sprintf("The copy of volume %s is only crash-consistent, and may lack writes that the pod had not flushed: %v", volume.Name, err))
	return v1alpha1.ConsistencyCrash
}

func (s *Server) flushAll(ctx context.Context, all []v1alpha1.NVMeVolumeAttachment) error {
	return errors.Join(each(len(all), func(i int) error {
		var number int64
		return s.ask(ctx, &all[i], v1alpha1.FlushRequestAnnotation, func(last string) string {
			number, _ = strconv.ParseInt(last, 10, 64)
			number++
			return strconv.FormatInt(number, 10)
		}, func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
			if f := a.Status.Flush; f != nil && f.Request >= number {
				return true, errorOf(f.Error)
			}
			return false, nil
		})
	})...)
}

// requester is the object that a call is made for. Its key is "namespace/name", or empty if the sidecar does not say.
type requester struct{ apiVersion, kind, key string }

func volumeSnapshot(key string) requester {
	return requester{"snapshot.storage.k8s.io/v1", "VolumeSnapshot", key}
}

// warn records an event, or else logs it.
func (s *Server) warn(ctx context.Context, by requester, reason, message string) {
	var err error
	namespace, name, known := strings.Cut(by.key, "/")
	if known {
		// kubectl describe needs the UID. Without it the event is still listed in the namespace.
		o, now := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: by.apiVersion, Kind: by.kind}}, metav1.Now()
		_ = s.live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o)
		err = s.client.Create(ctx, &corev1.Event{
			ObjectMeta:     metav1.ObjectMeta{Namespace: namespace, GenerateName: "distort-"},
			InvolvedObject: corev1.ObjectReference{APIVersion: by.apiVersion, Kind: by.kind, Namespace: namespace, Name: name, UID: o.UID},
			Type:           corev1.EventTypeWarning, Reason: reason, Message: message, Source: corev1.EventSource{Component: protection.FieldManager},
			FirstTimestamp: now, LastTimestamp: now, Count: 1,
		})
	}
	if !known || err != nil {
		log.FromContext(ctx).Error(err, "a warning has no event", "reason", reason, "message", message)
	}
}
