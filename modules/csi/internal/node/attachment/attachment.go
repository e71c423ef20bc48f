// Package attachment reads and writes a node's part of its NVMeVolumeAttachments.
package attachment

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// State is what the control plane says of an attachment.
type State struct {
	// Ended: it is gone or being revoked, so no target admits its host again. The other fields are then zero.
	Ended bool
	Ref   formatonce.AttachmentRef
	// LostCache names the write cache that the storage node has lost, until this node has accepted that.
	LostCache string
	// Portals are where the volume is served now. An older agent names none.
	Portals []initiator.Portal
}

// Client implements link.Attachments.
type Client struct {
	// Client reads from the API server.
	Client            client.Client
	Namespace, NodeID string
}

// Get implements link.Attachments. An empty attachmentID stands for any attachment to this node.
func (c Client) Get(ctx context.Context, volumeUID, attachmentID string) (State, error) {
	for _, name := range []string{identity.AttachmentName(volumeUID), identity.SharedAttachmentName(volumeUID, c.NodeID)} {
		var a v1alpha1.NVMeVolumeAttachment
		switch err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, &a); {
		case client.IgnoreNotFound(err) != nil:
			return State{}, fmt.Errorf("read NVMeVolumeAttachment %s: %w", name, err)
		case err != nil, v1alpha1.Deleting(&a), a.Ended():
		case a.Spec.AttachmentID == attachmentID, attachmentID == "" && a.Spec.NodeID == c.NodeID:
			return StateOf(&a), nil
		}
	}
	return State{Ended: true}, nil
}

// StateOf reads an attachment that has not ended.
func StateOf(a *v1alpha1.NVMeVolumeAttachment) State {
	s := State{Ref: formatonce.AttachmentRef{Namespace: a.Namespace, Name: a.Name, UID: string(a.UID)}}
	ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	if ready != nil && ready.Reason == v1alpha1.ReasonWriteCacheLost && a.Status.AcceptedLoss != a.Status.WriteCache {
		s.LostCache = a.Status.WriteCache
	}
	for _, p := range a.Status.Portals[:min(len(a.Status.Portals), publishcontext.MaxPortals)] {
		if address, err := netip.ParseAddr(p.Address); err == nil {
			s.Portals = append(s.Portals, initiator.Portal{Transport: initiator.Transport(p.Transport), Address: address, Port: uint16(p.Port)})
		}
	}
	return s
}

// AcceptLoss implements link.Attachments.
func (c Client) AcceptLoss(ctx context.Context, ref formatonce.AttachmentRef, cache string) error {
	return patchStatus(ctx, c.Client, ref, map[string]any{"acceptedLoss": cache})
}

// ReportFailure implements link.Attachments.
func (c Client) ReportFailure(ctx context.Context, ref formatonce.AttachmentRef, failure v1alpha1.StageFailure) error {
	return patchStatus(ctx, c.Client, ref, map[string]any{"lastStageFailure": failure})
}

// ReportWarning implements link.Attachments.
func (c Client) ReportWarning(ctx context.Context, ref formatonce.AttachmentRef, warning v1alpha1.StageWarning) error {
	return patchStatus(ctx, c.Client, ref, map[string]any{"lastStageWarning": warning})
}

// AnswerFlush implements quiesce.Answers.
func (c Client) AnswerFlush(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, f v1alpha1.Flush) error {
	return patchStatus(ctx, c.Client, StateOf(a).Ref, map[string]any{"flush": f})
}

// AnswerFreeze implements quiesce.Answers.
func (c Client) AnswerFreeze(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, f v1alpha1.Freeze) error {
	return patchStatus(ctx, c.Client, StateOf(a).Ref, map[string]any{"freeze": f})
}

// AnswerTrim implements trim.Answers.
func (c Client) AnswerTrim(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, t v1alpha1.Trim) error {
	t.Error = clip(t.Error)
	return patchStatus(ctx, c.Client, StateOf(a).Ref, map[string]any{"trim": t})
}

// AnswerExpansion implements node.ExpansionAnswers.
func (c Client) AnswerExpansion(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, e v1alpha1.Expansion) error {
	e.Error = clip(e.Error)
	return patchStatus(ctx, c.Client, StateOf(a).Ref, map[string]any{"expansion": e})
}

// AnswerLimits implements limits.Answers.
func (c Client) AnswerLimits(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, failure string) error {
	if failure = clip(failure); failure == a.Status.IOLimitsError {
		return nil
	}
	return patchStatus(ctx, c.Client, StateOf(a).Ref, map[string]any{"ioLimitsError": failure})
}

// RequestLift implements limits.Answers.
func (c Client) RequestLift(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, lifted bool) error {
	if lifted == a.Status.IOLimitsLifted {
		return nil
	}
	return patchStatus(ctx, c.Client, StateOf(a).Ref, map[string]any{"ioLimitsLifted": lifted})
}

// clip shortens a message to what each field of the status takes.
func clip(message string) string { return fmt.Sprintf("%.*s", v1alpha1.MaxStageFailure, message) }

// patchStatus sets fields of the status, unless the name belongs to another attachment by now.
func patchStatus(ctx context.Context, c client.Client, ref formatonce.AttachmentRef, fields map[string]any) error {
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	operations := []operation{{"test", "/metadata/uid", ref.UID}}
	for name, value := range fields {
		operations = append(operations, operation{"add", "/status/" + name, value})
	}
	patch, err := json.Marshal(operations)
	if err == nil {
		a := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: ref.Namespace, Name: ref.Name}}
		err = c.Status().Patch(ctx, a, client.RawPatch(types.JSONPatchType, patch))
	}
	if err != nil {
		return fmt.Errorf("write the status of NVMeVolumeAttachment %s: %w", ref.Name, err)
	}
	return nil
}

// End says why no I/O of the attachment may land any more, or "".
func (a State) End() string {
	switch {
	case a.Ended:
		return "its attachment has ended"
	case a.LostCache != "":
		return "its storage node was restarted uncleanly, and may have lost writes that were not flushed"
	}
	return ""
}
