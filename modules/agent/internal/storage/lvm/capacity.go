package lvm

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// deviceStatus is that of the volume's drive, as cached.
func (l *Driver) deviceStatus(ctx context.Context, v v1alpha1.Slice) (*v1alpha1.NVMeDeviceStatus, error) {
	d, err := objects.Device(ctx, l.cache, v.GetTargetNode(), drive.Serial(v))
	if err != nil {
		return nil, err
	}
	return &d.Status, nil
}

// checkCapacity refuses more bytes on the volume's drive if the group may not promise them.
func (l *Driver) checkCapacity(ctx context.Context, m *metadata, v v1alpha1.Slice, more, reserved int64) error {
	limit := m.size
	if l.thin {
		status, err := l.deviceStatus(ctx, v)
		if err != nil {
			return err
		}
		limit = capacity.Overcommitted(limit, status.OvercommitRatio)
	}
	if free := limit - m.promised(); more > free-reserved {
		return fmt.Errorf("%w %q: %d bytes are needed, %d are free, and %d are kept for volumes that were placed on the drive",
			storage.ErrNoSpace, drive.Serial(v), more, max(0, free), reserved)
	}
	return nil
}

// checkHealth refuses a thin pool that takes nothing new.
func (l *Driver) checkHealth(ctx context.Context, v v1alpha1.Slice) error {
	status, err := l.deviceStatus(ctx, v)
	if err != nil {
		return err
	}
	if c := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionThinPoolHealthy); l.thin && c != nil && c.Status == metav1.ConditionFalse {
		return fmt.Errorf("%w %q: %s", storage.ErrNoSpace, drive.Serial(v), c.Message)
	}
	return nil
}

// checkGrowth is checkCapacity for what placement does not see: expansions and snapshots. They
// leave space for the volumes that are placed, and need a healthy pool.
func (l *Driver) checkGrowth(ctx context.Context, m *metadata, v v1alpha1.Slice, more int64) error {
	if err := l.checkHealth(ctx, v); err != nil {
		return err
	}
	pending, err := drive.PendingBeside(l.cache, drive.Partition(v))(ctx)
	if err != nil {
		return err
	}
	var reserved int64
	for _, s := range pending {
		if _, created := m.find("", s.Name); !created {
			reserved = capacity.Sum(reserved, s.SizeBytes)
		}
	}
	return l.checkCapacity(ctx, m, v, more, reserved)
}
