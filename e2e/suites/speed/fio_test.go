package speed

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"

	"github.com/distort-io/distort/e2e/internal/suite"
)

// turns is how often each job runs on each volume, for a second.
const turns = 21

// The guests have the host's Debian, so they run its fio.
const (
	packFio   = `ldd /usr/bin/fio | grep -o '=> /[^ ]*' | cut -c 4- | tar -ch --transform 's|.*/||' /usr/bin/fio -T -`
	unpackFio = `mkdir -p /var/tmp/fio; tar -x -C /var/tmp/fio`
	fio       = `LD_LIBRARY_PATH=/var/tmp/fio /var/tmp/fio/fio --output-format=json --thread --direct=1 --ioengine=libaio --offset=64m --size=64m "$@"`
)

func (w *world) installFio() {
	packed, err := exec.CommandContext(w.t.Context(), "sh", "-ec", packFio).Output()
	suite.Must(w.t, err)
	_, err = w.consumer.Pipe(w.t.Context(), bytes.NewReader(packed), "sh", "-ec", unpackFio)
	suite.Must(w.t, err)
}

// fill leaves no holes where the jobs work, in a thin volume or in the file behind a drive.
func (w *world) fill(devices [2]string) {
	for _, device := range devices {
		w.sh(w.consumer, fio, "--name=fill", "--rw=write", "--bs=1m", "--filename="+device)
	}
}

// job is 4 KiB at a time.
type job struct {
	title, pattern, depth string
	// fresh gives each turn 64 MiB that were never written.
	fresh bool
}

var (
	reads  = job{title: "randread, 1 at a time", pattern: "randread", depth: "1"}
	writes = job{title: "randwrite, 16 at a time", pattern: "randwrite", depth: "16"}
)

// direction is what fio reports of the reads or the writes of a job.
type direction struct {
	IOPS    float64
	Latency struct{ Mean float64 } `json:"lat_ns"`
}

// comparison has a value for each turn.
type comparison struct{ baseline, iops, latency []float64 }

// compare runs a job on a device and on the baseline. They take turns in going first.
func (w *world) compare(devices [2]string, j job) (c comparison) {
	args := []string{"--rw=" + j.pattern, "--iodepth=" + j.depth, "--bs=4k", "--time_based", "--runtime=1"}
	for i := range 2 * turns {
		args = append(args, "--name=turn", "--stonewall", "--filename="+devices[(i+i/2)%2])
		if j.fresh {
			args = append(args, fmt.Sprintf("--offset=%dm", 128+64*(i/2)))
		}
	}
	var report struct {
		Jobs [2 * turns]struct{ Read, Write direction }
	}
	suite.Must(w.t, json.Unmarshal([]byte(w.sh(w.consumer, fio, args...)), &report))
	for turn := range turns {
		ours, other := report.Jobs[2*turn+turn%2], report.Jobs[2*turn+1-turn%2]
		a, b := ours.Write, other.Write
		if j.pattern == reads.pattern {
			a, b = ours.Read, other.Read
		}
		c.baseline, c.iops, c.latency = append(c.baseline, b.IOPS), append(c.iops, a.IOPS/b.IOPS), append(c.latency, a.Latency.Mean/b.Latency.Mean)
	}
	return c
}

func (c comparison) cells() []string {
	return []string{fmt.Sprintf("%.0f", median(c.baseline)), fmt.Sprintf("%.3f", median(c.iops)), spread(c.iops), fmt.Sprintf("%.3f", median(c.latency))}
}
