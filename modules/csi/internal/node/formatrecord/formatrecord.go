// Package formatrecord keeps format records on NVMeVolumeAttachments: the node
// that formats a volume writes to its own attachment, and distort-agent copies
// the record to the volume.
package formatrecord

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// ErrNotOurs: the attachment is another one now, or is being withdrawn. Its
// node has no business with the volume any more.
var ErrNotOurs = errors.New("attachment does not hold")

// Recorder implements formatonce.Recorder.
type Recorder struct {
	nodeID string
	client client.Client
}

var _ formatonce.Recorder = (*Recorder)(nil)

// New returns the recorder of a node. The client must read from the API
// server: a cached record could be one from before mkfs.
func New(nodeID string, c client.Client) *Recorder { return &Recorder{nodeID: nodeID, client: c} }

// Load returns the record of the attachment, zero when it has none.
func (r *Recorder) Load(ctx context.Context, ref formatonce.AttachmentRef) (_ formatonce.Record, err error) {
	ctx, end := step.Begin(ctx, "read the format record")
	defer func() { end(err) }()
	o, kind, _, _ := carrier(ref)
	if err := r.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
		return formatonce.Record{}, fmt.Errorf("read %s: %w", kind, err)
	}
	f, err := r.recordOf(o, ref)
	if err != nil || f == nil {
		return formatonce.Record{}, err
	}
	return formatonce.Record{
		Type: filesystem.Type(f.Type), UUID: f.UUID, StartedAt: fromAPI(f.FormatStartedAt), FormattedAt: fromAPI(f.FormattedAt),
		RecoveredAt: fromAPI(f.RecoveredAt),
	}, nil
}

// Save writes the record with one JSON patch, whose tests the API server makes
// together with the write: it changes this attachment, in this life, of this
// node, or nothing. (A UID in the metadata of a merge patch is not compared for
// the status subresource.)
func (r *Recorder) Save(ctx context.Context, ref formatonce.AttachmentRef, record formatonce.Record) (err error) {
	ctx, end := step.Begin(ctx, "write the format record")
	defer func() { end(err) }()
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	o, kind, uidPath, nodePath := carrier(ref)
	patch, err := json.Marshal([]operation{
		{"test", uidPath, ref.UID},
		{"test", nodePath, r.nodeID},
		{"add", "/status/filesystem", v1alpha1.FilesystemStatus{
			Type: v1alpha1.FilesystemType(record.Type), UUID: record.UUID,
			FormatStartedAt: toAPI(record.StartedAt), FormattedAt: toAPI(record.FormattedAt),
			RecoveredAt: toAPI(record.RecoveredAt),
		}},
	})
	if err != nil {
		return fmt.Errorf("encode patch: %w", err)
	}
	if err := r.client.Status().Patch(ctx, o, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return fmt.Errorf("patch status of %s with UID %s of node %s: %w", kind, ref.UID, r.nodeID, err)
	}
	_, err = r.recordOf(o, ref)
	return err
}

func (r *Recorder) check(a *v1alpha1.NVMeVolumeAttachment, ref formatonce.AttachmentRef) error {
	switch {
	case string(a.UID) != ref.UID:
		return fmt.Errorf("%w: its UID is %s, the volume was published with %s", ErrNotOurs, a.UID, ref.UID)
	case a.Spec.NodeID != r.nodeID:
		return fmt.Errorf("%w: it is of node %s, this is %s", ErrNotOurs, a.Spec.NodeID, r.nodeID)
	case v1alpha1.Deleting(a):
		return fmt.Errorf("%w: it is being withdrawn", ErrNotOurs)
	}
	return nil
}

func fromAPI(t *metav1.Time) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.Time
}

func toAPI(t time.Time) *metav1.Time {
	if t.IsZero() {
		return nil
	}
	return &metav1.Time{Time: t}
}
