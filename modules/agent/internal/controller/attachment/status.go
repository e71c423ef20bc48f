package attachment

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func fail(reason string, retry reconcileutil.RetryPolicy, err error) *reconcileutil.Failure {
	return &reconcileutil.Failure{Reason: reason, Retry: retry, Err: err}
}

// The API's limits of RevocationEvidence.Observed and of the portals.
const (
	maxObserved = 1024
	maxPortals  = 64
)

// answer is what every status begins with. The NQNs go with the first one; see export.HostOf.
func answer(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice) v1alpha1.NVMeVolumeAttachmentStatus {
	st := *a.Status.DeepCopy()
	st.ObservedAttachmentID = a.Spec.AttachmentID
	host := export.HostOf(p, a)
	if host.NQN != a.Spec.HostNQN {
		st.HostNQN = host.NQN
	}
	if host.Dedicated {
		st.SubsystemNQN = identity.AttachmentNQN(identity.VolumeNQN(identity.ExternalID(string(a.Spec.VolumeRef.UID))), host.NQN)
	}
	reconcileutil.SetRetained(a, &st.Conditions)
	return st
}

// admission is the status after admit; nil is success. The volume's format record
// goes with it, for the node that is about to stage the volume.
func admission(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice, t terms, f *reconcileutil.Failure) v1alpha1.NVMeVolumeAttachmentStatus {
	st := answer(a, p)
	setAuthenticated(a, &st, t.auth, f == nil)
	if f != nil {
		setReady(a, &st, metav1.ConditionFalse, f.Reason, f.Error())
		return st
	}
	if record := newer(st.Filesystem, p.GetFilesystemStatus()); record != nil {
		st.Filesystem = record.DeepCopy()
	}
	// A cache that has become durable may still have writes from before.
	if accepted := st.AcceptedLoss == st.WriteCache; t.cache.Volatile || !accepted {
		st.WriteCache = t.cache.ID
	} else {
		st.WriteCache = ""
	}
	st.AcceptedLoss = ""
	st.NoWriteCache = t.cache.None
	if portals := p.GetPortals(); len(a.Spec.ClientAddresses) == 0 {
		st.Portals = slices.Clone(portals[:min(len(portals), maxPortals)])
	}
	setReady(a, &st, metav1.ConditionTrue, v1alpha1.ReasonGranted, "the host was read back from the target's list")
	return st
}

// setAuthenticated marks even a first answer that admits nobody, so that it is not taken for an older agent's.
func setAuthenticated(a *v1alpha1.NVMeVolumeAttachment, st *v1alpha1.NVMeVolumeAttachmentStatus, auth export.Authentication, granted bool) {
	c := metav1.Condition{
		Type: v1alpha1.ConditionAuthenticated, Status: metav1.ConditionFalse, Reason: auth.Reason,
		Message: reconcileutil.Truncate(auth.Message, reconcileutil.MaxMessage), ObservedGeneration: a.Generation,
	}
	switch {
	case granted && auth.Reason != "", auth.Refused:
		st.TargetPublicKey, st.ObservedHostPublicKey = auth.PublicKey, ""
		if auth.PublicKey != "" {
			c.Status, st.ObservedHostPublicKey = metav1.ConditionTrue, a.HostPublicKey()
		}
	case a.Spec.Authentication != "" && a.Status.ObservedAttachmentID == "":
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, v1alpha1.ReasonKeysPending, "the host is not admitted yet"
	default:
		return
	}
	meta.SetStatusCondition(&st.Conditions, c)
}

// revocation is the status of a deleting attachment: with its evidence, or with
// what is missing.
func revocation(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice, node string, evidence []export.Evidence, f *reconcileutil.Failure) v1alpha1.NVMeVolumeAttachmentStatus {
	st := answer(a, p)
	if f != nil {
		setReady(a, &st, metav1.ConditionFalse, f.Reason, f.Error())
		return st
	}
	var sources []string
	var at metav1.Time
	for _, e := range evidence {
		sources = append(sources, e.Source)
		if e.At.After(at.Time) {
			at = metav1.NewTime(e.At)
		}
	}
	st.Revocation = &v1alpha1.RevocationEvidence{
		Observed: reconcileutil.Truncate(strings.Join(observations(evidence), "; "), maxObserved), Source: strings.Join(sources, ", "), ObservedAt: at, Agent: node,
	}
	setReady(a, &st, metav1.ConditionFalse, v1alpha1.ReasonRevoked, "the host is fenced; the evidence is in status.revocation")
	return st
}

// proven reports whether the evidence that this attachment's host is fenced was
// written already, by an agent of this node that died before it dropped the
// finalizer. The host cannot have come back since: a deleting attachment admits
// nobody.
func proven(a *v1alpha1.NVMeVolumeAttachment, node string) bool {
	c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	return a.Status.Revocation != nil && a.Status.Revocation.Agent == node &&
		a.Status.ObservedAttachmentID == a.Spec.AttachmentID && c != nil && c.Reason == v1alpha1.ReasonRevoked
}

func setReady(a *v1alpha1.NVMeVolumeAttachment, st *v1alpha1.NVMeVolumeAttachmentStatus, status metav1.ConditionStatus, reason, message string) {
	message = reconcileutil.Truncate(message, reconcileutil.MaxMessage)
	if status == metav1.ConditionFalse && reason != v1alpha1.ReasonRevoked {
		message = tracing.Note(a, tracing.PhaseOf(a), message)
	}
	meta.SetStatusCondition(&st.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionAccessReady, Status: status, Reason: reason,
		Message: message, ObservedGeneration: a.Generation,
	})
}
