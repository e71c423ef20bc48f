package spdk

import (
	"fmt"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	file      = flow.DataDir + "/file"
	secondCPU = "/sys/devices/system/cpu/cpu1/online"
)

var (
	nodeA, nodeB = layout.Consumers()[0], layout.Consumers()[1]
	drive        = layout.SPDKDrive()
)

func TestExternalTarget(t *testing.T) {
	w, ctx := open(t, external...), t.Context()
	w.Must(w.Evacuate(ctx, storage))
	s := begin(w)
	s.copyAndExpand()
	s.survive("kill -9 of the target", func() { w.Must(w.Kill(ctx, target)) })
	s.survive("kill -9 of the agent", func() { w.Must(w.Kill(ctx, "distort-agent")) })
	s.survive("a power loss of the storage node", func() {
		w.Must(w.Lab.PowerOff(ctx, storage))
		w.Must(w.Lab.PowerOn(ctx, storage))
	})
	s.limitRate()
	s.end()
}

func TestManagedTarget(t *testing.T) {
	ctx := t.Context()
	w := needSPDK(t)
	w.On(storage, "echo 1 >"+secondCPU)
	s := begin(open(t, managed...))
	s.survive("kill -9 of the target", func() { w.Must(w.Kill(ctx, target)) })
	s.survive("kill -9 of the agent", func() { w.Must(w.Kill(ctx, "distort-agent")) })
	s.end()
	w.On(storage, "echo 0 >"+secondCPU)
}

// story has a volume over each transport, whose pods on nodeB write all the time.
type story struct {
	*world.World
	tcp, rdma *world.Volume
	others    []*world.Volume
	// sums are those of file, by pod.
	sums map[string]string
}

func parameters(transport, filesystem string) map[string]string {
	return map[string]string{"target-backend": "spdk", "transport": transport, "csi.storage.k8s.io/fstype": filesystem}
}

func begin(w *world.World) *story {
	ctx := w.T.Context()
	w.T.Log("data written over TCP and RDMA is there on another node")
	w.Claim(drive)
	s := &story{
		World: w, sums: map[string]string{},
		tcp:  w.Request(flow.Claim{Name: "tcp", Size: "100Mi"}, parameters("tcp", "ext4")),
		rdma: w.Request(flow.Claim{Name: "rdma", Size: "320Mi"}, parameters("rdma", "xfs")),
	}
	w.Start(nodeA, w.Bound(s.tcp), w.Bound(s.rdma))
	earlier := map[*world.Volume]nodekey.Secrets{}
	for _, v := range s.writers() {
		earlier[v] = suite.Secrets(w.T, suite.Guest(w.T, w.Lab, nodeA), w.Attachment(v))
		s.write(v)
		w.Must(w.DeletePod(ctx, v.Name))
	}
	for _, v := range s.writers() {
		w.Must(w.WaitDetached(ctx, v.Claim))
	}
	w.Start(nodeB, s.writers()...)
	for _, v := range s.writers() {
		w.KeepWriting(v)
	}
	w.T.Log("another guest with the admitted host's NQN needs the key of this attachment")
	for _, v := range s.writers() {
		w.MustAuthenticate(v, v1alpha1.ReasonKeysInstalled)
		w.MustRefuse(nodeA, v, nodekey.Secrets{})
		w.MustRefuse(nodeA, v, earlier[v])
		w.MustAdmit(nodeA, v, suite.Secrets(w.T, suite.Guest(w.T, w.Lab, nodeB), w.Attachment(v)))
	}
	s.verify()
	return s
}

func (s *story) writers() []*world.Volume { return []*world.Volume{s.tcp, s.rdma} }

func (s *story) write(v *world.Volume) {
	s.T.Helper()
	sum, err := s.WriteFile(s.T.Context(), v.Name, file, 4)
	s.Must(err)
	s.sums[v.Name] = sum
}

// verify waits until the writers go on, and reads everything from the drive.
func (s *story) verify() {
	s.T.Helper()
	for _, v := range s.writers() {
		s.MustWriteOn(v)
	}
	s.Must(s.DropCaches(s.T.Context(), nodeB))
	for _, v := range s.writers() {
		s.MustHaveEveryWrite(v)
	}
	for pod, want := range s.sums {
		if got, err := s.Checksum(s.T.Context(), pod, file); err != nil || got != want {
			s.T.Fatalf("the file of %s has the checksum %s, %v; want %s", pod, got, err, want)
		}
	}
}

func (s *story) survive(what string, harm func()) {
	s.T.Helper()
	s.T.Log(what + " loses no write")
	harm()
	s.Until("the agent is ready", storage, "busybox wget -qO- http://127.0.0.1:9811/readyz 2>/dev/null || true", "ok")
	s.verify()
}

// copyAndExpand leaves a volume that was expanded after a snapshot which is deleted since. Unless the
// agent has seen to it, SPDK loses that volume at its next start.
func (s *story) copyAndExpand() {
	ctx := s.T.Context()
	s.T.Log("a snapshot under I/O, expansion, a restore and a clone")
	_, err := s.TakeSnapshot(ctx, "before", "distort", s.tcp.Claim)
	s.Must(err)
	s.sums["restored"] = s.sums[s.tcp.Name]
	s.Must(s.RequestSize(ctx, s.rdma.Claim, "400Mi"))
	// Past 2 GiB, which is what one page of SPDK's table of extents describes.
	s.Must(s.GrowClaim(ctx, s.tcp.Claim, "2200Mi"))
	s.Must(s.GrowClaim(ctx, s.rdma.Claim, "400Mi"))
	s.write(s.tcp)
	s.sums["clone"] = s.sums[s.rdma.Name]
	s.others = append(s.others,
		s.Request(flow.Claim{Name: "restored", Size: "160Mi", From: flow.FromSnapshot("before")}, parameters("tcp", "ext4")),
		s.Request(flow.Claim{Name: "clone", Size: "400Mi", From: flow.FromClaim(s.rdma.Claim)}, parameters("rdma", "xfs")))
	s.Start(nodeB, s.Bound(s.others[0]), s.Bound(s.others[1]))
	s.Must(s.DeleteSnapshot(ctx, "before"))
	s.verify()
}

// limitRate has a lower bound only, which holds on the slowest machine.
func (s *story) limitRate() {
	const mib = 16
	s.T.Log("a rate limit holds, also after a restart of the target")
	v := s.Request(flow.Claim{Name: "limited", Size: "32Mi", Block: true}, map[string]string{"target-backend": "spdk", "transport": "tcp", "w-mbytes-per-sec": "1"})
	s.others = append(s.others, v)
	s.Start(nodeA, s.Bound(v))
	dd := func(files string) time.Duration {
		began := time.Now()
		s.In(v.Name, fmt.Sprintf("dd %s bs=128k count=%d 2>&1", files, mib*8))
		return time.Since(began)
	}
	check := func() {
		read, written := dd("if="+flow.DevicePath+" iflag=direct of=/dev/null"), dd("if=/dev/zero oflag=direct of="+flow.DevicePath)
		s.T.Logf("%d MiB are read in %s and written in %s", mib, read.Round(time.Second/10), written.Round(time.Second/10))
		if written < (mib-1)*time.Second {
			s.T.Error("that is faster than 1 MiB a second")
		}
	}
	check()
	s.Must(s.Kill(s.T.Context(), target))
	s.verify()
	check()
}

func (s *story) end() {
	s.T.Log("the drive goes back to the kernel, blank")
	s.Finish(append(s.writers(), s.others...)...)
	if s.T.Failed() {
		return
	}
	s.Until("the kernel has the drive", storage, "lsblk -dno SERIAL | grep -c "+drive+" || true", "1")
	if left := s.On(storage, "wipefs "+world.DrivePath(drive)+"; head -c 8 "+world.DrivePath(drive)+" | tr -d '\\0'"); left != "" {
		s.T.Errorf("the drive is not blank: %s", left)
	}
	s.StopSPDK()
}
