package volume_test

import (
	"context"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// outdatedList still lists a partition that has left the cache, as a list does that was read a moment earlier.
type outdatedList struct {
	client.Client
	gone *v1alpha1.NVMePartition
}

func (c *outdatedList) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if err := c.Client.List(ctx, list, options...); err != nil {
		return err
	}
	partitions, ok := list.(*v1alpha1.NVMePartitionList)
	fields := (&client.ListOptions{}).ApplyOptions(options).FieldSelector
	ofDrive := fields != nil && strings.HasSuffix(fields.String(), "="+scenario.Serial)
	if ok && ofDrive && c.gone != nil {
		partitions.Items = append(partitions.Items, *c.gone)
	}
	return nil
}

func TestTheLastPartitionReleasesTheDriveThoughItsSiblingHasOnlyJustGone(t *testing.T) {
	w := scenario.NewWorld(t)
	cache := &outdatedList{Client: w.API}
	w.API = cache
	before := w.Node.Dump()
	first := w.Node.Partition("pvc-1", scenario.VolumeSize)
	last := w.Node.Partition("pvc-2", scenario.VolumeSize)
	w.Create(first)
	w.Create(last)
	a := w.Boot()
	a.MustSettle()
	reconcile := func(p *v1alpha1.NVMePartition) {
		t.Helper()
		_, err := a.ReconcilePartition(p)
		w.Must(err)
	}

	w.Delete(first)
	w.Delete(last)
	w.Reload(first)
	reconcile(first) // removes the finalizer
	reconcile(first) // finds the object gone
	cache.gone = first
	reconcile(last)

	wantNothingLeft(t, w, last, before)
}
