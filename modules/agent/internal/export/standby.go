package export

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Placeholders are empty block devices that stand behind standby exports
// (Volume.Standby). Both methods may be repeated.
type Placeholders interface {
	// Ensure returns the path of the placeholder with this name and geometry, in bytes.
	Ensure(name string, size, blockSize int64) (string, error)
	// Remove makes sure that there is no placeholder with this name.
	Remove(name string) error
}

// blockSizeOf is the logical block size of a volume of the kernel target, or 0. Only with
// it can a volume stand by: a host that was told another one would send the writes in its
// queue to the wrong blocks.
func blockSizeOf(s v1alpha1.Slice) int64 {
	if s.GetTargetBackend() != v1alpha1.BackendKernel {
		return 0
	}
	return model.StorageOf(s).SectorSize
}

// exportOf is the export that a candidate is restored with. One that exists stays what it
// is. An attached volume whose device cannot be exported stands by, unless its data is lost.
func (r *Restore) exportOf(ctx context.Context, backend Backend, c *candidate, seen Observation, at Portals) (*Volume, error) {
	v, err := r.exporter.desired(ctx, c.Slice, c.device, at)
	if err != nil {
		return nil, err
	}
	if device, standby := seen.Device(v.UID); device != "" {
		v.DevicePath, v.Standby = device, standby
		return &v, nil
	}
	provisioned := meta.FindStatusCondition(c.GetConditions(), v1alpha1.ConditionProvisioned)
	canStandBy := len(v.Hosts) > 0 && blockSizeOf(c.Slice) > 0 && (provisioned == nil || provisioned.Reason != v1alpha1.ReasonDataLoss)
	missing := c.missing
	if missing == nil && canStandBy {
		missing = r.ensureSilently(ctx, backend, model.StorageOf(c.Slice).ID(), v)
	}
	if missing == nil {
		return &v, nil
	}
	if !canStandBy {
		return nil, missing
	}
	if v.DevicePath, err = r.placeholders.Ensure(identity.ExternalID(string(v.UID)), c.GetActualSize(), blockSizeOf(c.Slice)); err != nil {
		return nil, errors.Join(missing, fmt.Errorf("create a placeholder: %w", err))
	}
	log.FromContext(ctx).Info("hosts wait for the volume on a standby export", "volume", objects.Name(c.Slice), "reason", missing.Error())
	v.Standby = true
	return &v, nil
}

// ensureSilently makes an export without opening a portal for it.
func (r *Restore) ensureSilently(ctx context.Context, backend Backend, store string, v Volume) error {
	ctx, leave, err := r.exporter.changes.Enter(ctx, store, restoreTimeout)
	if err != nil {
		return err
	}
	defer leave()
	v.Portals, v.Former = nil, slices.Concat(v.Portals, v.Former)
	_, err = backend.Ensure(ctx, v)
	return err
}

// endStandby removes the placeholder of a volume whose export does not use one any more.
func (e *Exporter) endStandby(ctx context.Context, backend Backend, volume types.UID) {
	if e.restore == nil || backend.Name() != v1alpha1.BackendKernel {
		return
	}
	if err := e.restore.placeholders.Remove(identity.ExternalID(string(volume))); err != nil {
		log.FromContext(ctx).Error(err, "an empty placeholder stays until the node restarts")
	}
}
