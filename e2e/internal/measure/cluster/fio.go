package cluster

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// fioScript prints only the report, unless something fails.
const fioScript = `{ command -v fio || { apt-get update && apt-get install --yes --no-install-recommends fio; } &&
fio --output-format=json --output=/tmp/report "$@"; } >/tmp/log 2>&1 || { tail -n 20 /tmp/log /tmp/report; exit 1; }
cat /tmp/report`

// maxRuntime keeps all jobs together within the time for which a wait lets nothing happen.
const maxRuntime = 30 * time.Second

// jobs count operations each second, which for blocks of 1 MiB is MiB/s.
var jobs = []struct{ title, options string }{
	{"4 KiB random reads, depth 1 (IOPS)", "--rw=randread --bs=4k --iodepth=1"},
	{"4 KiB random reads, depth 32 (IOPS)", "--rw=randread --bs=4k --iodepth=32"},
	{"4 KiB random writes, each flushed (IOPS)", "--rw=randwrite --bs=4k --iodepth=1 --fdatasync=1"},
	{"4 KiB random writes, depth 32 (IOPS)", "--rw=randwrite --bs=4k --iodepth=32"},
	{"4 KiB, 70 % random reads, depth 32 (IOPS)", "--rw=randrw --rwmixread=70 --bs=4k --iodepth=32"},
	{"the same in 4 jobs at once (IOPS)", "--rw=randrw --rwmixread=70 --bs=4k --iodepth=32 --numjobs=4 --group_reporting"},
	{"1 MiB reads, depth 8 (MiB/s)", "--rw=read --bs=1m --iodepth=8"},
	{"1 MiB writes, depth 8 (MiB/s)", "--rw=write --bs=1m --iodepth=8"},
}

// fio writes its file whole first, so that no job reads holes.
func (b *Benchmark) fio(ctx context.Context, class string) ([]figure, error) {
	args := fmt.Sprintf("--filename=%s/fio --size=%dm --direct=1 --ioengine=libaio --thread --refill_buffers --name=fill --rw=write --bs=1m --iodepth=8 --end_fsync=1", dataDir, b.Size.Value()>>21)
	for _, j := range jobs {
		args += fmt.Sprintf(" --name=job --stonewall --time_based --runtime=%dms %s", b.Runtime.Milliseconds(), j.options)
	}
	spec := corev1.PodSpec{Containers: []corev1.Container{{Command: append([]string{"sh", "-c", fioScript, "sh"}, strings.Fields(args)...)}}}
	if b.node != "" {
		// Only preferred: the volumes of another class may not reach that node.
		spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{
			Weight: 100, Preference: corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{b.node}}}},
		}}}}
	}
	pods, err := b.start(ctx, class, 1, spec, corev1.PodSucceeded)
	if err != nil {
		return nil, err
	}
	b.node = cmp.Or(b.node, pods[0].Spec.NodeName)
	fmt.Fprintln(b.Progress, "fio has run on node", pods[0].Spec.NodeName)
	log, err := b.log(ctx, pods[0].Name)
	if err != nil {
		return nil, fmt.Errorf("read the report of fio: %w", err)
	}
	var report struct {
		Jobs []struct{ Read, Write struct{ IOPS float64 } }
	}
	// Notes may come before the JSON.
	if err := json.Unmarshal(log[max(0, bytes.IndexByte(log, '{')):], &report); err != nil || len(report.Jobs) != 1+len(jobs) {
		return nil, errors.Join(fmt.Errorf("fio printed %.300q", log), err)
	}
	var measured []figure
	for i, j := range report.Jobs[1:] {
		measured = append(measured, figure{jobs[i].title, j.Read.IOPS + j.Write.IOPS})
	}
	return measured, nil
}
