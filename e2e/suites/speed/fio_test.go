package speed

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"

	"github.com/distort-io/distort/e2e/internal/suite"
)

// fioTurns is how often each job runs on each volume, for a second.
const fioTurns = 21

// The guests have the host's Debian, so they run its fio.
const (
	packFio   = `ldd /usr/bin/fio | grep -o '=> /[^ ]*' | cut -c 4- | tar -ch --transform 's|.*/||' /usr/bin/fio -T -`
	unpackFio = `mkdir -p /var/tmp/fio; tar -x -C /var/tmp/fio`
	runFio    = `LD_LIBRARY_PATH=/var/tmp/fio /var/tmp/fio/fio --output-format=json --thread --direct=1 --ioengine=libaio --offset=64m --size=64m `
)

func (w bench) installFio() {
	packed, err := exec.CommandContext(w.T.Context(), "sh", "-ec", packFio).Output()
	w.Must(err)
	_, err = suite.Guest(w.T, w.Lab, consumerNode).Pipe(w.T.Context(), bytes.NewReader(packed), "sh", "-ec", unpackFio)
	w.Must(err)
}

func (w bench) fio(args ...string) string { return w.On(consumerNode, runFio+strings.Join(args, " ")) }

// prefill leaves no holes where the jobs work, in a thin volume or in the file behind a drive.
func (w bench) prefill(devices [2]string) {
	for _, device := range devices {
		w.fio("--name=fill", "--rw=write", "--bs=1m", "--filename="+device)
	}
}

// direction is what fio reports of the reads or the writes of a job.
type direction struct {
	IOPS    float64
	Latency struct{ Mean float64 } `json:"lat_ns"`
}

// rates has a value for each turn.
type rates struct{ baseline, iops, latency []float64 }

// compareRates runs a job of 4 KiB on a device and on the baseline. They take turns in going first.
func (w bench) compareRates(devices [2]string, pattern, depth string) (c rates) {
	args := []string{"--rw=" + pattern, "--iodepth=" + depth, "--bs=4k", "--time_based", "--runtime=1"}
	for i := range 2 * fioTurns {
		args = append(args, "--name=turn", "--stonewall", "--filename="+devices[(i+i/2)%2])
	}
	var report struct {
		Jobs [2 * fioTurns]struct{ Read, Write direction }
	}
	w.Must(json.Unmarshal([]byte(w.fio(args...)), &report))
	for turn := range fioTurns {
		ours, other := report.Jobs[2*turn+turn%2], report.Jobs[2*turn+1-turn%2]
		a, b := ours.Write, other.Write
		if pattern == "randread" {
			a, b = ours.Read, other.Read
		}
		c.baseline, c.iops, c.latency = append(c.baseline, b.IOPS), append(c.iops, a.IOPS/b.IOPS), append(c.latency, a.Latency.Mean/b.Latency.Mean)
	}
	return c
}

func (c rates) cells() []string {
	return []string{fmt.Sprintf("%.0f", median(c.baseline)), fmt.Sprintf("%.3f", median(c.iops)), spread(c.iops), fmt.Sprintf("%.3f", median(c.latency))}
}
