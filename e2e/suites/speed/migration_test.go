package speed

import (
	"strconv"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// longestGap writes one block after the other while something is done, and returns the most seconds between two.
func (r replicated) longestGap(v *world.Volume, do func()) float64 {
	r.In(v.Name, `rm -f /tmp/stop /tmp/ended; (trap "echo >/tmp/ended" EXIT; while dd if=/dev/urandom of=`+flow.DevicePath+` bs=4k count=1 oflag=direct 2>/dev/null; do
read now _ </proc/uptime; echo $now; [ ! -e /tmp/stop ] || exit; sleep 0.05; done; echo >/tmp/failed) >/tmp/times 2>&1 &`)
	do()
	// A writer that outlived its turn would write into the times of the next.
	gap, err := strconv.ParseFloat(r.In(v.Name, `touch /tmp/stop; until [ -e /tmp/ended ]; do sleep 0.1; done; [ ! -e /tmp/failed ]
awk 'NR > 1 && $1 - last > most {most = $1 - last} {last = $1} END {print most}' /tmp/times`), 64)
	r.Must(err)
	return gap
}

func TestReplicatedMigration(t *testing.T) {
	r := openReplicated(t)
	v := r.Create(suite.Partition, name, "tcp", "", "32Mi")
	r.Start(consumerNode, v)
	var idle, migrating []float64
	for range 3 {
		idle = append(idle, r.longestGap(v, func() { r.In(v.Name, "sleep 5") }))
		migrating = append(migrating, r.longestGap(v, func() { r.Distort("migrate", v.Volume, "--apply") }))
	}
	r.Finish(v)
	r.Publish(`The pause of a migration

A pod writes one block after the other, 50 ms apart. This is the longest time between two writes, over the whole of each of
three migrations. The first of them also puts the mirror under the volume.

` + figures.Table([][]string{
		{"the volume", "longest time", "least and most"}, {"stays", seconds(idle), spread(idle)}, {"migrates", seconds(migrating), spread(migrating)},
	}))
}
