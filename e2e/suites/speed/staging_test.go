package speed

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// stagings is how many volumes of each size are staged.
	stagings = 3
	pool     = "wide"
	// lastStaging prints what the driver of a node has logged of it.
	lastStaging = `cat /var/log/pods/*/distort-csi/*.log | grep -o '{.*"call answered","method":"NodeStageVolume".*' | tail -n 1`
)

func (w *world) staging(modules string) [][]string {
	t, ctx := w.t, w.t.Context()
	suite.Must(t, zpool.Load(ctx, w.storage, modules))
	guid, err := zpool.Create(ctx, w.storage, pool, "4T")
	suite.Must(t, err)
	suite.Must(t, w.DeclarePools(ctx, storageNode, "default", guid))
	_, err = w.WaitStorageNode(ctx, storageNode, v1alpha1.ReasonObservationSucceeded)
	suite.Must(t, err)

	var seconds [2][]float64
	for range stagings {
		for i, size := range []string{"10Gi", "1Ti"} {
			w.withVolume(map[string]string{"target-backend": "zfs", "transport": "tcp"}, size, false, func() {
				var call struct{ Duration string }
				suite.Must(t, json.Unmarshal([]byte(w.sh(w.consumer, lastStaging)), &call))
				took, err := time.ParseDuration(call.Duration)
				suite.Must(t, err)
				t.Logf("%s were staged in %s", size, took)
				seconds[i] = append(seconds[i], took.Seconds())
			})
		}
	}
	suite.Must(t, w.DeleteStorageNode(ctx, storageNode))
	suite.Must(t, zpool.Destroy(ctx, w.storage, pool))
	small, large := median(seconds[0]), median(seconds[1])
	return [][]string{
		{"10 GiB", "1 TiB", "ratio", "met"},
		{fmt.Sprintf("%.1f s", small), fmt.Sprintf("%.1f s", large), fmt.Sprintf("%.2f", large/small), figures.Met(large <= 1.5*small)},
	}
}
