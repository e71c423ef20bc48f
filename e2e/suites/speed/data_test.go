package speed

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os/exec"
	"slices"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// turns is how often each job runs on each volume, for a second.
const turns = 21

// Scripts for the volume made by hand. They get transport, address and the drive's serial.
const (
	handNQN = "nqn.2026-01.org.example:by-hand"
	inNvmet = `cd /sys/kernel/config/nvmet; s=subsystems/` + handNQN + `; p=ports/900
drive=/dev/$(lsblk -dno NAME,SERIAL | sed -n "s/ *$3 *$//p")
`
	export = inNvmet + `mkdir $s $s/namespaces/1 $p
echo 1 >$s/attr_allow_any_host; echo $drive >$s/namespaces/1/device_path; echo 1 >$s/namespaces/1/enable
echo $1 >$p/addr_trtype; echo ipv4 >$p/addr_adrfam; echo $2 >$p/addr_traddr; echo 4499 >$p/addr_trsvcid
ln -s $PWD/$s $p/subsystems/`
	unexport = inNvmet + `rm $p/$s; rmdir $p $s/namespaces/1 $s; blkdiscard -f -z -o 64M -l 64M $drive`
	connect  = `echo nqn=` + handNQN + `,transport=$1,traddr=$2,trsvcid=4499 >/dev/nvme-fabrics`
	// deviceOf gets the model.
	deviceOf = `timeout 60 sh -c 'until lsblk -dpno NAME,MODEL | grep " $0"; do sleep 1; done' "$1" | cut -d ' ' -f 1`
)

// The guests have the host's Debian, so they run its fio.
const (
	packFio   = `ldd /usr/bin/fio | grep -o '=> /[^ ]*' | cut -c 4- | tar -ch --transform 's|.*/||' /usr/bin/fio -T -`
	unpackFio = `mkdir -p /var/tmp/fio; tar -x -C /var/tmp/fio`
	fio       = `LD_LIBRARY_PATH=/var/tmp/fio /var/tmp/fio/fio --output-format=json --thread --direct=1 --ioengine=libaio --offset=64m --size=64m "$@"`
)

func (w *world) dataPath() [][]string {
	t, ctx := w.t, w.t.Context()
	packed, err := exec.CommandContext(ctx, "sh", "-ec", packFio).Output()
	suite.Must(t, err)
	_, err = w.consumer.Pipe(ctx, bytes.NewReader(packed), "sh", "-ec", unpackFio)
	suite.Must(t, err)
	node, err := layout.Find(storageNode)
	suite.Must(t, err)

	suite.Must(t, w.ClaimDrives(ctx, node.Drives[:1]))
	rows := [][]string{{"transport", "job", "IOPS by hand", "ratio of IOPS", "least and most", "ratio of latency", "met"}}
	for _, transport := range []string{"tcp", "rdma"} {
		w.withVolume(map[string]string{"transport": transport}, "128Mi", true, func() {
			args := []string{transport, node.Address(), node.Drives[1]}
			w.sh(w.storage, export, args...)
			w.sh(w.consumer, connect, args...)
			devices := [2]string{w.sh(w.consumer, deviceOf, "DISTORT"), w.sh(w.consumer, deviceOf, "Linux")}
			for _, device := range devices { // no holes in the files behind the drives
				w.sh(w.consumer, fio, "--name=fill", "--rw=write", "--bs=1m", "--filename="+device)
			}
			rows = append(rows, w.compare(transport, devices, "randread", "1"), w.compare(transport, devices, "randwrite", "16"))
			w.sh(w.consumer, "nvme disconnect -n "+handNQN)
			w.sh(w.storage, unexport, args...)
		})
	}
	suite.Must(t, w.ReleaseDrives(ctx, node.Drives[:1]))
	return rows
}

// direction is what fio reports of the reads or the writes of a job.
type direction struct {
	IOPS    float64
	Latency struct{ Mean float64 } `json:"lat_ns"`
}

// compare runs a job on our device and the other. They take turns in going first.
func (w *world) compare(transport string, devices [2]string, pattern, depth string) []string {
	args := []string{"--rw=" + pattern, "--iodepth=" + depth, "--bs=4k", "--time_based", "--runtime=1"}
	for i := range 2 * turns {
		args = append(args, "--name=turn", "--stonewall", "--filename="+devices[(i+i/2)%2])
	}
	var report struct {
		Jobs [2 * turns]struct{ Read, Write direction }
	}
	suite.Must(w.t, json.Unmarshal([]byte(w.sh(w.consumer, fio, args...)), &report))
	var byHand, iops, latency []float64
	for turn := range turns {
		ours, other := report.Jobs[2*turn+turn%2], report.Jobs[2*turn+1-turn%2]
		a, b := ours.Read, other.Read
		if pattern == "randwrite" {
			a, b = ours.Write, other.Write
		}
		byHand, iops, latency = append(byHand, b.IOPS), append(iops, a.IOPS/b.IOPS), append(latency, a.Latency.Mean/b.Latency.Mean)
	}
	return []string{
		transport, pattern + ", " + depth + " at a time", fmt.Sprintf("%.0f", median(byHand)), fmt.Sprintf("%.3f", median(iops)),
		fmt.Sprintf("%.2f, %.2f", slices.Min(iops), slices.Max(iops)), fmt.Sprintf("%.3f", median(latency)),
		figures.Met(math.Abs(median(iops)-1) <= .05 && math.Abs(median(latency)-1) <= .05),
	}
}
