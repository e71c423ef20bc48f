package replication

import (
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The steps are those of docs/operations/outages.md and replace-a-drive.md.
func TestTheManualsStepsLoseNothing(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-advice"), t.Context()
	b := w.Backends(world.OnDrive)[0]
	w.Provide(b)
	v := create(w, "data", class(b, map[string]string{"node-selector": "", "replace-replica-after": "10s"}))
	w.Start(world.NodeA, v)
	sum, replica := w.Write(v), v.Mirror.Status.Replicas[1]
	object := &v1alpha1.NVMePartition{}
	w.Must(w.Client().Get(ctx, client.ObjectKey{Namespace: v1alpha1.DefaultNamespace, Name: replica.Name}, object))

	w.Part("a filesystem is repaired on one replica", func(w *world.World) {
		var out strings.Builder
		if err := w.Lab.Plugin(ctx, &out, "use-replica", v.Volume, "--apply", replica.Name); err == nil {
			w.T.Fatalf("a replica was chosen under a pod: %s", out.String())
		}
		w.Stop(v)
		w.On(replica.Node, "device=$(cat /sys/kernel/config/nvmet/subsystems/"+object.Status.NQN+"/namespaces/1/device_path); "+
			"blockdev --flushbufs $device; e2fsck -fy $device; debugfs -w -R 'mkdir repaired' $device")
		w.Distort("use-replica", v.Volume, "--apply", replica.Name)
		w.MustHeal(v)
		w.Start(world.NodeA, v)
	})
	w.Part("that replica's drive is lost", func(w *world.World) {
		single := create(w, "single", class(b, map[string]string{"replicas": "", "node-selector": "kubernetes.io/hostname=" + replica.Node}))
		drive := w.DriveOf(replica.Node)
		w.RunWorkload(v)
		w.Must(w.Lab.Unplug(replica.Node, drive))
		w.Await(v, "has a new replica", func(m *v1alpha1.VolumeMirror) bool {
			return flow.Replicated(m) && m.Status.Replica(replica.Name) == nil
		})
		for _, list := range []string{w.Distort("what-if", "remove-device", drive), w.Distort("abandon", replica.Node)} {
			if w.T.Log(list); !regexp.MustCompile(`/data .*Heals`).MatchString(list) || !regexp.MustCompile(`/single .*Lost`).MatchString(list) {
				w.T.Error("the outcomes are wrong")
			}
		}
		w.Kubectl("delete", "pvc", "-n", w.Namespace, single.Claim)
		for _, p := range []*v1alpha1.NVMePartition{object, single.Partition} {
			w.Kubectl("annotate", "-n", p.Namespace, "nvmepartition", p.Name, v1alpha1.AbandonDataAnnotation+"="+string(p.UID))
		}
		w.Must(w.ReleaseDrives(ctx, []string{drive}))
		w.MustWriteOn(v)
		w.MustHave(v, sum)
		w.In(v.Name, "test -d "+flow.DataDir+"/repaired")
		w.Must(w.DeleteClass(ctx, w.Namespace+"-"+single.Claim))

		w.Must(w.Lab.Plug(replica.Node, drive))
		w.Must(w.ClaimDrives(ctx, []string{drive}))
		w.UntilDistort("it is a replica", 1, "recover", "--output=json")
		w.Distort("recover", "--apply", "--erase", object.Name, single.Partition.Name)
	})
	w.Finish(v)
}
