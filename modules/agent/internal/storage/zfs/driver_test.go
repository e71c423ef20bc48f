package zfs_test

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/storage/storagetest"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestDriverConforms(t *testing.T) {
	for _, kind := range []v1alpha1.VolumeType{v1alpha1.VolumeBlock, v1alpha1.VolumeFilesystem} {
		t.Run(string(kind), func(t *testing.T) {
			storagetest.Run(t, func(t *testing.T) storagetest.Env {
				node := agenttest.NewNode("storage-0", "S1", 1<<30)
				node.Pools.Import("tank", agenttest.PoolGUID, 1<<30)
				e := storagetest.OnNode(t, node, func(name string, size int64) v1alpha1.Slice {
					v := node.Volume(name, size)
					v.Spec.Compression = "lz4"
					if kind == v1alpha1.VolumeFilesystem {
						return scenario.OverNFS(v)
					}
					return v
				}, node.StorageNode())
				e.Remove, e.Attributes.Compression = func() { node.Pools.Take("tank") }, "zstd"
				return e
			})
		})
	}
}
