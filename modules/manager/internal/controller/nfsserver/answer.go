package nfsserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/nfspod"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// answerer writes to the attachments of clients what their server cannot.
type answerer struct {
	r *Reconciler
	s *state
}

// answer takes the error with which the server's objects were refused, or nil.
func (a answerer) answer(ctx context.Context, refusal error) error {
	if len(a.s.clients)+len(a.s.ending) == 0 {
		return nil
	}
	why, failures := a.diagnose(ctx, refusal)
	if why != "" {
		a.warnClaims(why)
	}
	volume, err := a.volume(ctx, a.r.Client)
	failures = errors.Join(failures, err)
	for _, attachment := range a.s.clients {
		if volume != nil && v1alpha1.Predates(attachment, volume) {
			failures = errors.Join(failures, a.removeRestored(ctx, attachment))
		} else {
			failures = errors.Join(failures, a.update(ctx, attachment, why))
		}
	}
	return errors.Join(failures, a.releaseIfDetached(ctx))
}

// patience is how long a start of the server may take before that is worth an event.
const patience = 30 * time.Second

// diagnose says why clients wait for the server. It is empty if they do not, or have only just begun to.
func (a answerer) diagnose(ctx context.Context, refusal error) (string, error) {
	s := a.s
	switch {
	case len(s.clients) == 0, s.serves() && s.service != nil:
		return "", nil
	case refusal != nil:
		return refusal.Error(), nil //nolint:nilerr // the refusal is the diagnosis
	case s.serves(): // its Service has just been created
		return "", nil
	case s.podRuns() && s.failure() != "":
		return s.failure(), nil
	case a.r.Clock().Sub(s.startedWaiting()) < patience, a.r.Clock().Sub(a.r.stops[s.volume]) < patience:
		return "", nil
	}
	return nfspod.Diagnose(ctx, a.r.Live, client.ObjectKey{Namespace: a.r.Template.Namespace, Name: s.name}, s.pod)
}

// startedWaiting is when the present pod, or else the oldest client, was created.
func (s *state) startedWaiting() time.Time {
	if s.pod != nil {
		return s.pod.CreationTimestamp.Time
	}
	return slices.MinFunc(s.clients, func(a, b *v1alpha1.NVMeVolumeAttachment) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	}).CreationTimestamp.Time
}

func (a answerer) message(why string) string {
	return fmt.Sprintf("The NFS server of the volume, pod %s/%s-0, does not serve: %.700s", a.r.Template.Namespace, a.s.name, why)
}

func (a answerer) warnClaims(why string) {
	message := a.message(why)
	if !a.r.warnings.due(a.s.volume, message, a.r.Clock()) {
		return
	}
	for _, user := range a.s.users {
		if user.Bound {
			a.r.Recorder.Eventf(user.Claim, nil, corev1.EventTypeWarning, v1alpha1.ReasonServerNotReady, actionFor(message), "%s", message)
		}
	}
}

// update gives a client the address of the server, and says why it is not admitted yet.
func (a answerer) update(ctx context.Context, base *v1alpha1.NVMeVolumeAttachment, why string) error {
	changed := base.DeepCopy()
	if service := a.s.service; service != nil && len(base.Status.Portals) == 0 {
		changed.Status.Portals = []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: service.Spec.ClusterIP, Port: nfsPort}}
	}
	if why != "" && !admitted(base) {
		meta.SetStatusCondition(&changed.Status.Conditions, metav1.Condition{
			Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonServerNotReady,
			Message: a.message(why), ObservedGeneration: base.Generation,
		})
	}
	if equality.Semantic.DeepEqual(changed.Status, base.Status) {
		return nil
	}
	return write.IgnoreLost(write.Status(ctx, a.r.Client, changed, base))
}

// removeRestored deletes an attachment that comes from a backup. It would keep the server running for ever.
func (a answerer) removeRestored(ctx context.Context, attachment *v1alpha1.NVMeVolumeAttachment) error {
	volume, err := a.volume(ctx, a.r.Live) // a cache that is behind must not cost a pod its volume
	if volume == nil || !v1alpha1.Predates(attachment, volume) {
		return err
	}
	return write.IgnoreLost(write.Destroy(ctx, a.r.Client, attachment))
}

// volume returns the object that the handle stands for now, or nil.
func (a answerer) volume(ctx context.Context, reader client.Reader) (v1alpha1.Slice, error) {
	h := a.s.volume.Plain()
	var mirror *v1alpha1.VolumeMirror
	if err := find(ctx, reader, client.ObjectKey{Name: h.Name}, &mirror); err != nil {
		return nil, err
	}
	if mirror != nil && mirror.VolumeHandle() == h && !mirror.AwaitsOrigin() {
		return mirror, nil
	}
	volume := v1alpha1.NewSlice(v1alpha1.VolumeKind(h.Kind))
	if err := reader.Get(ctx, client.ObjectKey{Namespace: h.Namespace, Name: h.Name}, volume); err != nil || model.HandleOf(volume) != h {
		return nil, client.IgnoreNotFound(err)
	}
	return volume, nil
}

// releaseIfDetached lets go the clients that have ended, if no node has the volume. No server can write for them then,
// and a later one sees that they have ended.
func (a answerer) releaseIfDetached(ctx context.Context) error {
	if len(a.s.ending) == 0 || a.s.serves() {
		return nil
	}
	if attached, err := a.attached(ctx); err != nil || attached {
		return err
	}
	var failures error
	for _, base := range a.s.ending {
		released := base.DeepCopy()
		if controllerutil.RemoveFinalizer(released, v1alpha1.AccessFinalizer) {
			failures = errors.Join(failures, write.IgnoreLost(write.Patch(ctx, a.r.Client, released, base)))
		}
	}
	return failures
}

// attached asks the API server whether any node has the volume for a pod. It reads the plain attachment first, since
// a migration hands that over to the mirror.
func (a answerer) attached(ctx context.Context) (bool, error) {
	var plain *v1alpha1.NVMeVolumeAttachment
	key := client.ObjectKey{Namespace: a.r.Template.Namespace, Name: identity.AttachmentName(a.s.volume.UID)}
	if err := find(ctx, a.r.Live, key, &plain); err != nil {
		return false, err
	}
	volume, err := a.volume(ctx, a.r.Live)
	if volume != nil && model.Of(volume).Mirror != nil {
		return model.Of(volume).Holder != nil, err
	}
	return plain != nil, err
}
