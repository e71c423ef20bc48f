package mirror

import (
	"context"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
)

// ReportFailure has an event on the claim say why a stack has failed. A former holder reports nothing, and neither does
// one that has closed the volume in order.
func (m *Mirrors) ReportFailure(ctx context.Context, h handle.Handle, holder string, failure v1alpha1.StageFailure) error {
	return m.report(ctx, h, holder, func(status *v1alpha1.VolumeMirrorStatus) { status.LastStageFailure = &failure })
}

// ReportWarning is like ReportFailure, for a stack that still works.
func (m *Mirrors) ReportWarning(ctx context.Context, h handle.Handle, holder string, warning v1alpha1.StageWarning) error {
	return m.report(ctx, h, holder, func(status *v1alpha1.VolumeMirrorStatus) { status.LastStageWarning = &warning })
}

func (m *Mirrors) report(ctx context.Context, h handle.Handle, holder string, change func(*v1alpha1.VolumeMirrorStatus)) error {
	return retryChanges(func() error {
		o, err := m.node.Objects.Get(ctx, h)
		if err != nil || !policy.HeldBy(o, m.node.NodeID, holder) || !o.Status.Open {
			return err
		}
		change(&o.Status)
		return m.node.Objects.Update(ctx, o)
	})
}
