package v1alpha1

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
)

// ReplicaOf reads ReplicaOfAnnotation. It reports false for an object that stands for itself.
func ReplicaOf(o metav1.Object) (handle.Handle, bool) {
	text := o.GetAnnotations()[ReplicaOfAnnotation]
	if text == "" {
		return handle.Handle{}, false
	}
	h, err := handle.Parse(text)
	return h, err == nil
}

// Replica returns the one with this name, or nil.
func (s *VolumeMirrorStatus) Replica(name string) *Replica {
	if i := slices.IndexFunc(s.Replicas, func(r Replica) bool { return r.Name == name }); i >= 0 {
		return &s.Replicas[i]
	}
	return nil
}

// In returns the replicas that have a state.
func (s *VolumeMirrorStatus) In(state ReplicaState) (found []*Replica) {
	for i := range s.Replicas {
		if s.Replicas[i].State == state {
			found = append(found, &s.Replicas[i])
		}
	}
	return found
}

// Set changes the replica's state. One that becomes stale or is removed loses its attachment.
func (r *Replica) Set(state ReplicaState, message string, now time.Time) {
	runes := []rune(message)
	r.State, r.Message, r.Since, r.Progress = state, string(runes[:min(len(runes), MaxReplicaMessage)]), metav1.NewTime(now), 0
	r.Unreadable, r.EstimatedEnd, r.Intact = nil, nil, false
	switch state {
	case ReplicaCurrent:
		r.FailedRebuilds, r.AwaySince, r.Damaged = 0, nil, false
	case ReplicaStale, ReplicaRemoving:
		r.AttachmentID, r.Granted, r.WriteCache = "", false, ""
	case ReplicaSyncing:
	}
}

// SetHolder replaces the holder; nil is none. All attachments of the one before end, and so does its rebuild.
func (m *VolumeMirror) SetHolder(h *MirrorHolder, now time.Time) {
	m.Status.Holder, m.Status.NeedsRestart = h, false
	if h == nil || !h.Releasing { // the relay of a holder works until that is fenced
		m.Status.Relay, m.Status.Unstaged = nil, false
	}
	for i := range m.Status.Replicas {
		r := &m.Status.Replicas[i]
		r.AttachmentID, r.Granted = "", false
		if r.State == ReplicaSyncing {
			r.Set(ReplicaStale, "its rebuild ended with a change of the holder", now)
		}
	}
	m.Summarize()
}

// Summarize sets status.current and status.rebuild. Whoever changes the replicas calls it.
func (m *VolumeMirror) Summarize() {
	s := &m.Status
	s.Current, s.Rebuild = fmt.Sprintf("%d/%d", len(s.In(ReplicaCurrent)), m.Spec.Replicas), ""
	for _, r := range s.In(ReplicaSyncing) {
		s.Rebuild = fmt.Sprintf("%d%%", r.Progress)
	}
}

// AwaitsVerification reports whether spec.verify has no answer yet.
func (m *VolumeMirror) AwaitsVerification() bool {
	return m.Spec.Verify != "" && (m.Status.Verification == nil || m.Status.Verification.Request != m.Spec.Verify)
}

// SectorSizeOf reads the BlockSizeAnnotation of a mirror. It returns 0 if there is none, or one that no device can have.
func SectorSizeOf(m *VolumeMirror) int64 {
	size, err := strconv.ParseInt(m.Annotations[BlockSizeAnnotation], 10, 64)
	if err != nil || size < 512 || size&(size-1) != 0 {
		return 0
	}
	return size
}
