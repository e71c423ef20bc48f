package copies

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func closedFile(w *world.World, b suite.Backend) {
	ctx := w.T.Context()
	w.EnableSnapshots()
	v := w.Create(b, "data", "tcp", "ext4", "32Mi")
	w.Start(world.NodeA, v)
	// The kernel's own writeback would let a slow lab pass.
	w.On(world.NodeA, "echo 0 >/proc/sys/vm/dirty_writeback_centisecs")
	defer w.On(world.NodeA, "echo 500 >/proc/sys/vm/dirty_writeback_centisecs")
	take := func(name, want string) {
		s, err := w.TakeSnapshot(ctx, name, "distort", v.Claim)
		if w.Must(err); s.Annotations[v1alpha1.ConsistencyAnnotation] != want {
			w.T.Errorf("snapshot %s has %v, want %s", name, s.Annotations, want)
		}
	}
	w.In(v.Name, "echo closed >/data/restored")
	take("flushed", v1alpha1.ConsistencyFlushed)
	w.In(v.Name, "echo closed >/data/cloned")
	copies := []*world.Volume{
		w.Bound(w.Request(flow.Claim{Name: "cloned", Size: "32Mi", From: flow.FromClaim(v.Claim)}, b.Class("tcp", "ext4"))),
		w.Bound(w.Request(flow.Claim{Name: "restored", Size: "32Mi", From: flow.FromSnapshot("flushed")}, b.Class("tcp", "ext4"))),
	}
	w.Start(world.NodeB, copies...)
	for _, c := range copies {
		if got := w.In(c.Name, "cat /data/"+c.Name); got != "closed" {
			w.T.Errorf("%s has %q", c.Name, got)
		}
	}

	w.On(world.NodeA, "pkill -STOP -x distort-csi")
	take("silent", v1alpha1.ConsistencyCrash)
	w.On(world.NodeA, "pkill -CONT -x distort-csi")
	_, err := w.WaitEvent(ctx, "VolumeSnapshot", "silent", v1alpha1.ConsistencyCrash, "node "+world.NodeA+" has not answered")
	w.Must(errors.Join(err, w.DeleteSnapshot(ctx, "flushed"), w.DeleteSnapshot(ctx, "silent")))
	w.Remove(append(copies, v)...)
}

// freezeEnds plays a controller that dies after its request.
func freezeEnds(w *world.World, b suite.Backend) {
	files, raw := w.Create(b, "files", "tcp", "xfs", "32Mi"), w.Create(b, "raw", "tcp", "", "32Mi")
	w.Start(world.NodeA, files, raw)
	paths := map[*world.Volume]string{files: world.File, raw: flow.DevicePath}
	for request, says := range map[string]string{"kill": "the node's plugin was restarted", "wait": "the freeze has reached its limit of 30 s"} {
		await := func(v *world.Volume, want string) {
			w.UntilKubectl(want, "get", "-n", v1alpha1.DefaultNamespace, "nvmevolumeattachment", w.Attachment(v).Name, "-o", "jsonpath={.status.freeze.request}:{.status.freeze.error}")
		}
		for v := range paths {
			w.Kubectl("annotate", "--overwrite", "-n", v1alpha1.DefaultNamespace, "nvmevolumeattachment", w.Attachment(v).Name, v1alpha1.FreezeRequestAnnotation+"="+request)
			await(v, request+":")
		}
		for v, path := range paths {
			if got := w.In(v.Name, "rm -f /tmp/written; (echo x | dd of="+path+" conv=fsync && touch /tmp/written) >/dev/null 2>&1 & sleep 2; ls /tmp"); strings.Contains(got, "written") {
				w.T.Errorf("%s is not frozen", v.Name)
			}
		}
		if request == "kill" {
			w.On(world.NodeA, "pkill -KILL -x distort-csi")
		}
		for v := range paths {
			await(v, request+":"+says)
			w.UntilKubectl("written", "exec", "-n", w.Namespace, v.Name, "--", "ls", "/tmp")
		}
	}
	w.Remove(files, raw)
}

// One process writes a counter to each volume in turn, so at every instant they differ by at most one.
func TestAGroupOfSingleAndReplicatedVolumes(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-group"), t.Context()
	w.Provide(suite.Thin)
	w.EnableSnapshots()
	single, replicated := suite.Thin.Class("tcp", "ext4"), suite.Thin.Class("tcp", "ext4")
	replicated["replicas"] = "2"
	classes := []map[string]string{single, replicated, replicated}
	var volumes, copies []*world.Volume
	for i, class := range classes {
		volumes = append(volumes, w.Bound(w.Request(flow.Claim{Name: fmt.Sprint("v", i), Size: "16Mi", Block: i == 2}, class)))
	}
	w.Start(world.NodeA, volumes...)
	w.On(world.NodeA, fmt.Sprintf(`cd /var/lib/kubelet; rm -f /run/stop /run/ended
setsid sh -ec 'i=0; until [ -e /run/stop ]; do i=$((i+1)); for f; do echo $i | dd of=$f conv=notrunc,fsync; done; done; touch /run/ended' sh \
  $(echo pods/*/volumes/*/%s/mount)/file $(echo pods/*/volumes/*/%s/mount)/file plugins/kubernetes.io/csi/volumeDevices/publish/%s/* >/dev/null 2>&1 </dev/null & sleep 5`,
		volumes[0].Volume, volumes[1].Volume, volumes[2].Volume))
	members, err := w.TakeGroupSnapshot(ctx, "all", "distort")
	w.Must(err)
	w.Until("the writer ends without an error", world.NodeA, "touch /run/stop; ls /run/ended 2>/dev/null || true", "/run/ended")
	w.MustHeal(volumes[1:]...)
	for i, v := range volumes {
		copies = append(copies, w.Bound(w.Request(flow.Claim{Name: fmt.Sprint("copy", i), Size: "16Mi", Block: v.Block, From: flow.FromSnapshot(members[v.Claim])}, single)))
	}
	w.Start(world.NodeB, copies...)
	var counts [3]int
	for i, path := range []string{world.File, world.File, flow.DevicePath} {
		counts[i], err = strconv.Atoi(w.In(copies[i].Name, "head -n 1 "+path))
		w.Must(err)
	}
	if t.Log("the counters are", counts); counts[0] < counts[1] || counts[1] < counts[2] || counts[0] > counts[2]+1 {
		t.Error("the volumes never had that state")
	}
	w.Must(w.DeleteGroupSnapshot(ctx, "all"))
	w.Finish(append(copies, volumes...)...)
}
