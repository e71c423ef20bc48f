package overview

import (
	"path"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// contents has the volumes of an inventory by their drive or pool.
type contents struct {
	partitions map[model.Location][]*v1alpha1.NVMePartition
	pooled     map[model.Location][]*v1alpha1.Volume
	claims     gather.ClaimIndex
}

func newContents(i *gather.Inventory) contents {
	c := contents{partitions: map[model.Location][]*v1alpha1.NVMePartition{}, pooled: map[model.Location][]*v1alpha1.Volume{}, claims: i.IndexClaims()}
	for j := range i.Partitions {
		p := &i.Partitions[j]
		drive := model.StorageOf(p).Location
		c.partitions[drive] = append(c.partitions[drive], p)
	}
	for j := range i.Pooled {
		v := &i.Pooled[j]
		pool := model.StorageOf(v).Location
		c.pooled[pool] = append(c.pooled[pool], v)
	}
	return c
}

func (c contents) volumeOf(p v1alpha1.Slice, bytes int64) Volume {
	return Volume{Partition: path.Join(p.GetNamespace(), p.GetName()), Claim: c.claims.Of(p), Bytes: bytes, Deleting: v1alpha1.Deleting(p)}
}
