// Package spdk tests agent and chart with a real nvmf_tgt on the lab's drives.
package spdk

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	storage = "storage"
	target  = world.SPDKProcess
)

// Values of the chart. The managed target polls, and needs a second processor anyway.
var (
	external = world.ExternalSPDK
	managed  = []string{"spdk.mode=managed"}
)

func needSPDK(t *testing.T) *world.World {
	t.Helper()
	w := world.Open(t, "e2e-spdk")
	w.NeedSPDK()
	return w
}

// open starts the target with these values of the chart, and with snapshots.
func open(t *testing.T, values ...string) *world.World {
	t.Helper()
	w := needSPDK(t)
	w.Must(w.Lab.ServeSnapshots(t.Context()))
	w.StartSPDK(append([]string{"snapshots.enabled=true"}, values...)...)
	return w
}
