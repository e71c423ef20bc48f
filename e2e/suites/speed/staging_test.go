package speed

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// stagings is how many volumes of each size are staged.
	stagings       = 3
	pool, poolSize = "wide", "4T"
	// lastStaging prints what the driver of a node has logged of it.
	lastStaging = `cat /var/log/pods/*/distort-csi/*.log | grep -o '{.*"call answered","method":"NodeStageVolume".*' | tail -n 1`
)

// stage returns the seconds of a new volume's first NodeStageVolume.
func (w *world) stage(parameters map[string]string, size string) float64 {
	var call struct{ Duration string }
	w.withVolume(flow.Claim{Name: name, Size: size}, parameters, func() {
		suite.Must(w.t, json.Unmarshal([]byte(w.sh(w.consumer, lastStaging)), &call))
	})
	took, err := time.ParseDuration(call.Duration)
	suite.Must(w.t, err)
	return took.Seconds()
}

// bySize has the seconds of a small size and of a large one.
type bySize [2][]float64

func (s bySize) cells() []string {
	ratio := median(s[1]) / median(s[0])
	return []string{seconds(s[0]), seconds(s[1]), fmt.Sprintf("%.2f", ratio)}
}

// declarePool gives the storage node a sparse pool.
func (w *world) declarePool() (remove func()) {
	t, ctx := w.t, w.t.Context()
	suite.Must(t, zpool.Load(ctx, w.storage, suite.Prepared(t, prepare.StepZFS)))
	guid, err := zpool.Create(ctx, w.storage, pool, poolSize)
	suite.Must(t, err)
	suite.Must(t, w.DeclarePools(ctx, storageNode, "default", guid))
	_, err = w.WaitStorageNode(ctx, storageNode, v1alpha1.ReasonObservationSucceeded)
	suite.Must(t, err)
	return func() {
		suite.Must(t, w.DeleteStorageNode(ctx, storageNode))
		suite.Must(t, zpool.Destroy(ctx, w.storage, pool))
	}
}

func TestStagingBySize(t *testing.T) {
	w := open(t)
	removePool := w.declarePool()
	var staged bySize
	for range stagings {
		for i, size := range []string{"10Gi", "1Ti"} {
			staged[i] = append(staged[i], w.stage(map[string]string{"target-backend": "zfs", "transport": "tcp"}, size))
		}
	}
	removePool()
	w.publish(fmt.Sprintf(`Staging by size

The first NodeStageVolume of a zvol (connect, probe, mkfs.ext4, mount), the median of %d.
ext4 has a descriptor for each 128 MiB, whatever is left unwritten.

%s`, stagings, figures.Table([][]string{{"10 GiB", "1 TiB", "ratio"}, staged.cells()})))
}

// claimOvercommitted claims a drive of the lab so that it takes a thin volume of a tebibyte.
func (w *world) claimOvercommitted(drive string) {
	t, ctx := w.t, w.t.Context()
	suite.Must(t, w.ClaimDrives(ctx, []string{drive}))
	suite.Must(t, w.Overcommit(ctx, drive, 300))
}

func TestThinVolumesBySize(t *testing.T) {
	w, ctx := open(t), t.Context()
	drive := layout.Drives()[0]
	w.claimOvercommitted(drive)
	clock := w.startClock(&v1alpha1.NVMePartitionList{})
	removeAnchor := w.anchor(v1alpha1.VolumeManagerLVMThin, clock)

	var created, deleted bySize
	staged := map[string]*bySize{"ext4": {}, "xfs": {}}
	for range stagings {
		for filesystem, times := range staged {
			for i, size := range []string{"1Gi", "1Ti"} {
				parameters := map[string]string{"transport": "tcp", "volume-manager": "lvm-thin", "csi.storage.k8s.io/fstype": filesystem}
				times[i] = append(times[i], w.stage(parameters, size))
				created[i], deleted[i] = append(created[i], w.next(clock.created)), append(deleted[i], w.next(clock.deleted))
			}
		}
	}
	removeAnchor()
	suite.Must(t, w.ReleaseDrives(ctx, []string{drive}))
	w.publish(fmt.Sprintf(`Thin volumes by size

Volumes of lvm-thin, the median of %d with each filesystem.

%s`, stagings, figures.Table([][]string{
		{"step", "1 GiB", "1 TiB", "ratio"},
		append([]string{"create and export"}, created.cells()...),
		append([]string{"first staging, ext4"}, staged["ext4"].cells()...),
		append([]string{"first staging, xfs"}, staged["xfs"].cells()...),
		append([]string{"unexport and delete"}, deleted.cells()...),
	})))
}
