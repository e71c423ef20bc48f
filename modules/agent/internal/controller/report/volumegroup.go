package report

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// groupAudit is a volume group with the size in bytes of its orphans.
type groupAudit struct {
	drive.Group
	orphaned int64
}

// setVolumeGroup writes the group and the condition of its pool into the status, and reports
// whether that has changed.
func (r *Reporter) setVolumeGroup(d *v1alpha1.NVMeDevice, g *groupAudit) bool {
	var status *v1alpha1.VolumeGroupStatus
	if g != nil {
		status = &v1alpha1.VolumeGroupStatus{VolumeManager: g.Manager, Capacity: g.CapacityBytes, OrphanedCapacity: g.orphaned}
	}
	var changed bool
	if g == nil || g.Pool == nil {
		changed = meta.RemoveStatusCondition(&d.Status.Conditions, v1alpha1.ConditionThinPoolHealthy)
	} else {
		status.ThinPool = &g.Pool.ThinPoolUsage
		changed = r.setCondition(&d.Status.Conditions, d.Generation, g.health(d.Status.OvercommitRatio))
	}
	changed = changed || !equality.Semantic.DeepEqual(d.Status.VolumeGroup, status)
	d.Status.VolumeGroup = status
	return changed
}

// health is condition ThinPoolHealthy. A pool that promises no more than it has cannot run out of
// data space.
func (g *groupAudit) health(ratio float64) metav1.Condition {
	const wayOut = "; delete snapshots or volumes on the drive, or run fstrim in them"
	p, overcommitted := g.Pool, ratio > 1 || g.PromisedBytes > g.CapacityBytes
	c := metav1.Condition{Type: v1alpha1.ConditionThinPoolHealthy, Status: metav1.ConditionFalse}
	switch {
	case p.Fault != "":
		c.Reason, c.Message = v1alpha1.ReasonThinPoolFailed, fmt.Sprintf("LVM reports %q for the thin pool; it needs a repair", p.Fault)
	case p.Full:
		c.Reason, c.Message = v1alpha1.ReasonThinPoolFull, "the thin pool is full, and writes that need new space fail"+wayOut
	case p.MetadataPercent >= v1alpha1.ThinPoolThresholdPercent, overcommitted && p.DataPercent >= v1alpha1.ThinPoolThresholdPercent:
		c.Reason = v1alpha1.ReasonThinPoolNearlyFull
		c.Message = fmt.Sprintf("the thin pool uses %d%% of its data and %d%% of its metadata, and takes nothing new from %d%% on%s",
			p.DataPercent, p.MetadataPercent, v1alpha1.ThinPoolThresholdPercent, wayOut)
	default:
		c.Status, c.Reason = metav1.ConditionTrue, v1alpha1.ReasonThinPoolHasSpace
	}
	return c
}
