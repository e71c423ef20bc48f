// Package safety holds the product to its promises about data on the real kernel: one writer,
// no lost volume, and nothing of one tenant where another can see it or the host acts on it.
package safety

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	namespace = "e2e-safety"
	storage   = "storage"
	// patience bounds a wait that may include the boot of a guest and the start of its pods.
	patience = 8 * time.Minute
)

var nodeA, nodeB = layout.Consumers()[0], layout.Consumers()[1]

// world is the lab as one test uses it.
type world struct {
	*flow.Flow
	t   *testing.T
	lab *lab.Lab
	// drives are those that the test has claimed.
	drives []string
}

func open(t *testing.T) *world {
	l := suite.Open(t)
	return &world{Flow: suite.Flow(t, l, namespace), t: t, lab: l}
}

func (w *world) must(err error) {
	w.t.Helper()
	suite.Must(w.t, err)
}

func (w *world) claim(drives ...string) {
	w.t.Helper()
	w.must(w.ClaimDrives(w.t.Context(), drives))
	w.drives = append(w.drives, drives...)
}

// finish removes the volumes and proves that nothing is left.
func (w *world) finish(volumes ...*volume) {
	w.t.Helper()
	if w.t.Failed() {
		return // what is left helps to see why
	}
	ctx := w.t.Context()
	for _, v := range volumes {
		w.must(w.DeletePod(ctx, v.name))
	}
	for _, v := range volumes {
		w.must(w.DeleteClaim(ctx, v.claim))
		w.must(w.DeleteClass(ctx, namespace+"-"+v.claim))
	}
	w.must(w.ReleaseDrives(ctx, w.drives))
	_, err := w.NothingLeft(ctx)
	w.must(err)
}

// on runs a script on a node.
func (w *world) on(node, script string) string {
	w.t.Helper()
	out, err := suite.Guest(w.t, w.lab, node).Output(w.t.Context(), "sh", "-ec", script)
	w.must(err)
	return strings.TrimSpace(out)
}

// in runs a script in a pod.
func (w *world) in(pod, script string) string {
	w.t.Helper()
	out, err := w.Exec(w.t.Context(), pod, "sh", "-ec", script)
	w.must(err)
	return strings.TrimSpace(out)
}

// until waits for a script on a node to print this.
func (w *world) until(what, node, script, want string) {
	w.t.Helper()
	w.must(flow.Eventually(w.t.Context(), what, patience, func(context.Context) (string, error) {
		if got := w.on(node, script); got != want {
			return fmt.Sprintf("%s printed %q", node, got), nil
		}
		return "", nil
	}))
}

// volume is a claim, and the name of its pod.
type volume struct {
	claim, name string
	block       bool
	partition   *v1alpha1.NVMePartition
}

// provision makes a volume; without a filesystem a raw one.
func (w *world) provision(name, transport, filesystem, size string) *volume {
	w.t.Helper()
	v, class := &volume{claim: name, name: name, block: filesystem == ""}, flow.Class{Name: namespace + "-" + name, Parameters: map[string]string{"transport": transport}}
	if !v.block {
		class.Parameters["csi.storage.k8s.io/fstype"] = filesystem
	}
	w.must(w.CreateClass(w.t.Context(), class))
	w.must(w.CreateClaim(w.t.Context(), flow.Claim{Name: name, Class: class.Name, Size: size, Block: v.block}))
	bound, err := w.WaitBound(w.t.Context(), name, time.Now())
	w.must(err)
	v.partition = bound.Partition
	return v
}

// device is the volume's partition on the storage node.
func (v *volume) device() string {
	return "/dev/disk/by-partuuid/" + v.partition.Status.Backend.PartitionUUID
}

func (v *volume) pod(name, node string) flow.Pod {
	return flow.Pod{Name: name, Image: prepare.WorkloadImage, Claim: v.claim, Node: node, Block: v.block}
}

// start runs a pod for each volume.
func (w *world) start(node string, volumes ...*volume) {
	w.t.Helper()
	for _, v := range volumes {
		w.must(w.CreatePod(w.t.Context(), v.pod(v.name, node)))
	}
	for _, v := range volumes {
		w.must(w.WaitRunning(w.t.Context(), v.name, node, patience))
	}
}

// keepWriting writes through one descriptor, forces each write to the device, and stops at the
// first error.
func (w *world) keepWriting(v *volume) {
	w.t.Helper()
	w.in(v.name, `echo 0 >/tmp/done; (exec 3>>`+flow.DataDir+`/log; i=0
while echo $i | dd conv=fsync,notrunc >&3 2>/tmp/dd; do i=$((i+1)); echo $i >/tmp/next; mv /tmp/next /tmp/done; sleep 1; done
mv /tmp/dd /tmp/failed) >/dev/null 2>&1 &`)
	w.mustWriteOn(v)
}

// written counts the writes so far. The error of a write ends the test.
func (w *world) written(v *volume) int {
	w.t.Helper()
	text := w.in(v.name, "cat /tmp/failed 2>/dev/null || cat /tmp/done")
	count, err := strconv.Atoi(text)
	if err != nil {
		w.t.Fatalf("a write to %s failed: %s", v.name, text)
	}
	return count
}

// mustWriteOn waits for a write that began after the call.
func (w *world) mustWriteOn(v *volume) {
	w.t.Helper()
	before := w.written(v)
	w.must(flow.Eventually(w.t.Context(), v.name+" goes on writing", patience, func(context.Context) (string, error) {
		if now := w.written(v); now < before+2 {
			return fmt.Sprintf("%d writes, %d before", now, before), nil
		}
		return "", nil
	}))
}
