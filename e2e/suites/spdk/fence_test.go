package spdk

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite/fencing"
)

func TestFencing(t *testing.T) {
	w := open(t, external...)
	for _, c := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"takeover", fencing.SPDK.OldHostNeverWritesAfterTheNew},
		{"shared", fencing.SPDK.TheOtherHostOfASharedVolumeNoticesNothing},
		{"dead node", fencing.SPDK.PodOfADeadNodeStartsElsewhereWithItsData},
		{"forced takeover", fencing.SPDK.ForcedTakeoverOfADeadNode},
		{"storage node off", fencing.SPDK.StorageNodeWithoutPowerReleasesNothing},
	} {
		if !t.Run(c.name, c.run) {
			return // the next would trip over what it has left
		}
	}
	w.StopSPDK()
}
