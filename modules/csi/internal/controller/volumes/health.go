package volumes

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Health reports what is wrong with a volume, as its storage node sees it.
func (c *Catalog) Health(ctx context.Context, h handle.Handle) (*csi.VolumeHealth, error) {
	v, err := c.store.ExistingVolume(ctx, h)
	if err != nil {
		return nil, err
	}
	return c.healthOf(ctx, v)
}

// ListUnhealthy returns a page of the volumes with which something is wrong, oldest first, and the token of the next page.
func (c *Catalog) ListUnhealthy(ctx context.Context, page request.Page) (listed []*csi.VolumeHealth, next string, err error) {
	candidates, err := c.listable(ctx, page)
	if err != nil {
		return nil, "", err
	}
	var unhealthy []v1alpha1.Slice
	reports := map[types.UID]*csi.VolumeHealth{}
	for _, v := range candidates {
		health, err := c.healthOf(ctx, v)
		if err != nil {
			return nil, "", err
		}
		if len(health.GetHealthStatuses()) > 0 {
			unhealthy = append(unhealthy, v)
			reports[v.GetUID()] = health
		}
	}
	unhealthy, next = store.CutPage(unhealthy, page)
	for _, v := range unhealthy {
		listed = append(listed, reports[v.GetUID()])
	}
	return listed, next, nil
}

func (c *Catalog) healthOf(ctx context.Context, v v1alpha1.Slice) (*csi.VolumeHealth, error) {
	node, err := c.inventory.Node(ctx, v.GetTargetNode())
	if err != nil {
		return nil, err
	}
	return &csi.VolumeHealth{VolumeId: model.HandleOf(v).String(), HealthStatuses: problemsOf(v, node)}, nil
}

// problems has at most one entry for each pair of status and reason.
type problems []*csi.VolumeHealth_VolumeHealthEntry

func (p *problems) add(status csi.VolumeHealthErrorType, reason, message string) {
	for _, entry := range *p {
		if entry.GetStatus() == status && entry.GetReason() == reason {
			return
		}
	}
	*p = append(*p, &csi.VolumeHealth_VolumeHealthEntry{Status: status, Reason: reason, Message: message})
}

// problemsOf lists what is wrong with a volume that was once exported. The node is nil when no agent reports it any more.
func problemsOf(v v1alpha1.Slice, node *v1alpha1.RDMAStorageNode) problems {
	if v1alpha1.Deleting(v) || !v.IsCarved() {
		return nil
	}
	var found problems
	for _, conditionType := range []string{v1alpha1.ConditionProvisioned, v1alpha1.ConditionClaimAuthorized, v1alpha1.ConditionExported} {
		c := meta.FindStatusCondition(v.GetConditions(), conditionType)
		if c == nil || c.Status == metav1.ConditionTrue {
			continue
		}
		if c.Reason == v1alpha1.ReasonDataLoss {
			found.add(csi.VolumeHealthErrorType_DATA_LOSS, c.Reason, progress.Condition(c))
		} else {
			found.add(csi.VolumeHealthErrorType_INACCESSIBLE, c.Reason, progress.Condition(c))
		}
	}
	replicated := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionReplicated)
	if replicated != nil && replicated.Status != metav1.ConditionTrue {
		found.add(csi.VolumeHealthErrorType_DEGRADED, replicated.Reason, progress.Condition(replicated))
	}
	// I/O survives the loss of the agent, so a node that is not ready only means that nobody watches over the volume.
	ready := readyCondition(node)
	if ready == nil {
		found.add(csi.VolumeHealthErrorType_DEGRADED, "StorageNodeUnknown", "storage node "+v.GetTargetNode()+" is not reported")
	} else if ready.Status != metav1.ConditionTrue {
		found.add(csi.VolumeHealthErrorType_DEGRADED, ready.Reason, "storage node "+v.GetTargetNode()+": "+progress.Condition(ready))
	}
	return found
}

// readyCondition returns the condition Ready of a storage node. It returns nil if the node is nil or has no such condition.
func readyCondition(node *v1alpha1.RDMAStorageNode) *metav1.Condition {
	if node == nil {
		return nil
	}
	return meta.FindStatusCondition(node.Status.Conditions, v1alpha1.ConditionReady)
}
