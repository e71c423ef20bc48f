// Package world has the steps of suites that keep I/O running on volumes while they break something,
// and runs scenarios for each backend. A step that fails ends the test.
package world

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/ledger"
)

// World is the lab as one test uses it.
type World struct {
	*flow.Flow
	T   *testing.T
	Lab *lab.Lab
	// Kernels has what they have logged since the test began.
	Kernels *lab.KernelLogs
	*provided
}

// provided is what a test and its parts have added to the lab, and Finish removes.
type provided struct {
	// stores are the storage nodes in use. Each has given perNode of its drives.
	stores  []layout.Node
	perNode int
	drives  []string
	hasPool bool
	// zfs is where its modules and programs are.
	zfs string
	// values are those of the chart.
	values []string
}

// Open returns the running lab, with a namespace for the test.
func Open(t *testing.T, namespace string) *World {
	l := suite.Open(t)
	w := &World{Flow: suite.Flow(t, l, namespace), T: t, Lab: l, Kernels: l.KernelLogs(), provided: &provided{stores: layout.Nodes()[:1]}}
	t.Cleanup(w.keepKernelLogs)
	return w
}

// Must ends the test at an error.
func (w *World) Must(err error) {
	w.T.Helper()
	suite.Must(w.T, err)
}

// Claim claims drives, which Finish releases.
func (w *World) Claim(drives ...string) {
	w.T.Helper()
	w.Must(w.ClaimDrives(w.T.Context(), drives))
	w.drives, w.perNode = append(w.drives, drives...), w.perNode+len(drives)/len(w.stores)
}

// Finish removes the volumes and proves that nothing is left.
func (w *World) Finish(volumes ...*Volume) {
	w.T.Helper()
	if w.T.Failed() {
		return // what is left helps to see why
	}
	w.Remove(volumes...)
	w.releaseStorage()
	w.resetChart()
}

// Remove deletes the volumes, with their pods and classes.
func (w *World) Remove(volumes ...*Volume) {
	w.T.Helper()
	w.together(volumes, w.deletePod)
	w.checkAfterWorkload(volumes)
	w.together(volumes, func(ctx context.Context, v *Volume) error {
		return errors.Join(w.DeleteClaim(ctx, v.Claim), w.DeleteClass(ctx, w.Namespace+"-"+v.Claim))
	})
}

// Stop deletes the pods of the volumes, and waits until those are detached.
func (w *World) Stop(volumes ...*Volume) {
	w.T.Helper()
	w.together(volumes, func(ctx context.Context, v *Volume) error {
		if err := w.deletePod(ctx, v); err != nil {
			return err
		}
		return w.WaitDetached(ctx, v.Claim)
	})
}

func (w *World) deletePod(ctx context.Context, v *Volume) error {
	if err := w.endWorkload(ctx, v); err != nil {
		return err
	}
	return w.DeletePod(ctx, v.Name)
}

func (w *World) together(volumes []*Volume, do func(context.Context, *Volume) error) {
	w.T.Helper()
	group, ctx := errgroup.WithContext(w.T.Context())
	for _, v := range volumes {
		group.Go(func() error { return do(ctx, v) })
	}
	w.Must(group.Wait())
}

// On runs a script on a node.
func (w *World) On(node, script string) string {
	w.T.Helper()
	out, err := suite.Guest(w.T, w.Lab, node).Output(w.T.Context(), "sh", "-ec", script)
	w.Must(err)
	return strings.TrimSpace(out)
}

// In runs a script in a pod.
func (w *World) In(pod, script string) string {
	w.T.Helper()
	out, err := w.Exec(w.T.Context(), pod, "sh", "-ec", script)
	w.Must(err)
	return strings.TrimSpace(out)
}

// Until waits for a script on a node to print this.
func (w *World) Until(what, node, script, want string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), what, func(context.Context) (string, error) {
		if got := w.On(node, script); got != want {
			return fmt.Sprintf("%s printed %q", node, got), nil
		}
		return "", nil
	}))
}

// Volume is a claim, and the name of its pod.
type Volume struct {
	Claim, Name string
	Block       bool
	// Node is where Start has put the pod.
	Node string
	flow.Bound
	// hasWorkload is set while the present pod runs it, and hadWorkload if any has.
	hasWorkload, hadWorkload bool
}

// Request creates a claim with a class of its own, without waiting.
func (w *World) Request(claim flow.Claim, parameters map[string]string) *Volume {
	w.T.Helper()
	claim.Class = w.Namespace + "-" + claim.Name
	w.Must(w.CreateClass(w.T.Context(), flow.Class{Name: claim.Class, Parameters: parameters}))
	w.Must(w.CreateClaim(w.T.Context(), claim))
	return &Volume{Claim: claim.Name, Name: claim.Name, Block: claim.Block}
}

// Bound waits until a requested volume exists.
func (w *World) Bound(v *Volume) *Volume {
	w.T.Helper()
	bound, err := w.WaitBound(w.T.Context(), v.Claim, time.Now())
	w.Must(err)
	v.Bound = bound
	return v
}

// Device is the volume's partition, logical volume or zvol on the storage node.
func (v *Volume) Device() string {
	if v.Pooled != nil {
		return "/dev/zvol/" + v.Pooled.Status.DatasetPath
	}
	if b := v.Partition.Status.Backend; b.PartitionUUID == "" {
		return "/dev/" + b.LvstoreName + "/" + b.LvolName
	}
	return "/dev/disk/by-partuuid/" + v.Partition.Status.Backend.PartitionUUID
}

// Path is where a pod has the volume: the device of a raw volume, or the directory of a filesystem.
func (v *Volume) Path() string {
	if v.Block {
		return flow.DevicePath
	}
	return flow.DataDir
}

// Pod is one with this name that uses the volume on a node.
func (v *Volume) Pod(name, node string) flow.Pod {
	return flow.Pod{Name: name, Image: prepare.WorkloadImage, Claim: v.Claim, Node: node, Block: v.Block, CPU: "50m"}
}

// Start runs a pod for each volume.
func (w *World) Start(node string, volumes ...*Volume) {
	w.T.Helper()
	for _, v := range volumes {
		v.Node, v.hasWorkload = node, false
		w.Must(w.CreatePod(w.T.Context(), v.Pod(v.Name, node)))
	}
	for _, v := range volumes {
		w.Must(w.WaitRunning(w.T.Context(), v.Name, node))
	}
}

// KeepWriting writes through one descriptor, forces each write to the device, and stops at the
// first error.
func (w *World) KeepWriting(v *Volume) {
	w.T.Helper()
	w.In(v.Name, `echo 0 >/tmp/done; (exec 3>>`+flow.DataDir+`/log; i=0
while echo $i | dd conv=fsync,notrunc >&3 2>/tmp/dd; do i=$((i+1)); echo $i >/tmp/next; mv /tmp/next /tmp/done; sleep 1; done
mv /tmp/dd /tmp/failed) >/dev/null 2>&1 &`)
	w.MustWriteOn(v)
}

// Written counts the writes so far. The error of a write ends the test.
func (w *World) Written(v *Volume) int {
	w.T.Helper()
	text := w.In(v.Name, "cat /tmp/failed 2>/dev/null || cat /tmp/done")
	count, err := strconv.Atoi(text)
	if err != nil {
		w.T.Fatalf("a write to %s failed: %s", v.Name, text)
	}
	return count
}

// MustWriteOn waits for a write that began after the call.
func (w *World) MustWriteOn(v *Volume) {
	w.T.Helper()
	before := w.Written(v)
	if v.hasWorkload {
		_, err := ledger.AwaitRound(w.T.Context(), w.Flow, v.Name)
		w.Must(err)
	}
	w.Must(w.Eventually(w.T.Context(), v.Name+" goes on writing", func(context.Context) (string, error) {
		if now := w.Written(v); now < before+2 {
			return fmt.Sprintf("%d writes, %d before", now, before), nil
		}
		return "", nil
	}))
}

// MustHaveEveryWrite checks the file that KeepWriting has written for gaps.
func (w *World) MustHaveEveryWrite(v *Volume) {
	w.T.Helper()
	if got := w.In(v.Name, `awk '$1 != NR-1 {print "line " NR " is " $1; exit}' `+flow.DataDir+"/log"); got != "" {
		w.T.Errorf("%s: %s", v.Name, got)
	}
}

// MustHaveWrites is MustHaveEveryWrite for a new pod, which must find as many as Written has counted for the old one.
func (w *World) MustHaveWrites(v *Volume, written int) {
	w.T.Helper()
	w.MustHaveEveryWrite(v)
	if lines, err := strconv.Atoi(w.In(v.Name, "wc -l <"+flow.DataDir+"/log")); err != nil || lines < written {
		w.T.Errorf("%s has %d of %d writes that were flushed: %v", v.Claim, lines, written, err)
	}
}

// DrivePath is a shell expression for the device of a drive.
func DrivePath(serial string) string {
	return "/dev/$(lsblk -dno NAME,SERIAL | awk '$2 == \"" + serial + "\" {print $1}')"
}

// Distort runs the plugin.
func (w *World) Distort(args ...string) string {
	w.T.Helper()
	var out strings.Builder
	if err := w.Lab.Plugin(w.T.Context(), &out, args...); err != nil {
		w.T.Fatalf("kubectl distort %v: %v: %s", args, err, out.String())
	}
	return out.String()
}

// DriveOf is the first drive of a storage node.
func (w *World) DriveOf(name string) string {
	node, err := layout.FindIn(w.Lab.Nodes(), name)
	w.Must(err)
	return node.Drives[0]
}

// Unpack copies what a step of the lab has made into a directory of a node.
func (w *World) Unpack(step, node, dir string) {
	w.T.Helper()
	files, err := exec.CommandContext(w.T.Context(), "tar", "-c", "-C", suite.Prepared(w.T, step), ".").Output()
	w.Must(err)
	script := `mkdir -p "$0"; tar -x --keep-directory-symlink --no-overwrite-dir -C "$0"; sync`
	_, err = suite.Guest(w.T, w.Lab, node).Pipe(w.T.Context(), bytes.NewReader(files), "sh", "-ec", script, dir)
	w.Must(err)
}
