package restore

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// block leaves a write of each pod waiting for its storage.
func (s *story) block(volumes ...*world.Volume) {
	for _, v := range volumes {
		s.In(v.Name, "(dd if=/dev/zero of="+flow.DataDir+"/blocked bs=4k count=1 conv=fsync) >/dev/null 2>&1 &")
	}
}

// restart replaces pods at once, on the same node.
func (s *story) restart(volumes ...*world.Volume) {
	for _, v := range volumes {
		s.Must(s.DeletePod(s.T.Context(), v.Name))
		s.Must(s.CreatePod(s.T.Context(), v.Pod(v.Name, nodeA)))
	}
	for _, v := range volumes {
		s.Must(s.WaitRunning(s.T.Context(), v.Name, nodeA))
	}
	s.check(volumes...)
}

func (s *story) mustRefuse(why string, args ...string) {
	s.T.Helper()
	if out, err := s.distort(args...); err == nil || !strings.Contains(out, why) {
		s.T.Fatalf("kubectl distort %v: %v\n%s", args, err, out)
	}
}

// nodeB is the second storage node here.
func TestMediaMoveAndANodeIsLost(t *testing.T) {
	s, ctx := begin(t, "e2e-move", "thin", "zvol", "dataset"), t.Context()
	drive, pooled := layout.Drives()[0], slices.Clone(s.volumes[1:])
	s.On(nodeB, "modprobe -a nvme nvmet-tcp dm-thin-pool")
	s.Must(s.RunAgent(ctx, nodeB, true))
	for _, node := range []string{storage, nodeB} {
		s.Must(s.Evacuate(ctx, node))
		s.Must(s.CordonNode(ctx, node, true))
	}
	s.Must(s.WaitLeaders(ctx))

	t.Log("the storage node comes back without its pool, and a drive and the pool go to another node")
	s.On(storage, "zpool sync; sync")
	s.Must(s.Lab.PowerOff(ctx, storage))
	s.block(s.volumes...)
	s.Must(s.Lab.PowerOn(ctx, storage))
	s.Must(zpool.Load(ctx, suite.Guest(t, s.Lab, storage), suite.Prepared(t, prepare.StepZFS)))
	s.Must(zpool.ServeNFS(ctx, suite.Guest(t, s.Lab, storage)))
	s.Must(zpool.Carry(ctx, suite.Guest(t, s.Lab, storage), suite.Guest(t, s.Lab, nodeB), pool))
	s.On(storage, "rm /var/tmp/"+pool+".pool")
	s.importPool(nodeB)
	s.Must(s.DeclarePools(ctx, nodeB, v1alpha1.DefaultNetworkDomain, s.guid))
	_, err := s.WaitStorageNode(ctx, storage, v1alpha1.ReasonPoolIdentityMismatch)
	s.Must(err)
	s.Must(s.Lab.Lend(ctx, storage, drive, nodeB))
	s.UntilDistort("would move to node "+nodeB, 2, "move", storage)
	s.mustDistort("move", storage, "--apply")
	s.restart(s.volumes...)
	s.write(s.volumes...)
	s.Until("the old node has no export", storage, "ls /sys/kernel/config/nvmet/subsystems", "")
	_, err = s.WaitEvent(ctx, "NVMePartition", s.Bound(s.thin).Partition.Name, "AddressChanged", "restart the pods")
	s.Must(err)

	t.Log("that node goes off for good, and its drive returns to the first")
	s.mustRefuse("may still serve", "abandon", nodeB, "--apply", "--powered-off")
	s.On(nodeB, "zpool sync; sync")
	s.Must(s.Lab.PowerOff(ctx, nodeB))
	s.block(s.volumes...)
	s.Must(s.Lab.TakeBack(storage, drive))
	s.UntilDistort("would move to node "+storage+".\n", 1, "move", nodeB)
	s.UntilDistort("is silent, so --apply", 1, "move", nodeB)
	s.mustRefuse("--powered-off", "move", nodeB, "--apply")
	s.mustDistort("move", nodeB, "--apply", "--powered-off")
	s.restart(s.thin)

	t.Log("what it had is given up, and pods and claims go")
	s.mustDistort("abandon", nodeB)
	s.mustDistort("abandon", nodeB, "--apply", "--powered-off")
	s.UntilDistort("DISTORT has nothing on node", 1, "abandon", nodeB)
	s.Stop(pooled...)
	s.Must(s.DeleteSnapshot(ctx, s.zvol.Name))
	for _, v := range pooled {
		s.Must(errors.Join(s.DeleteClaim(ctx, v.Claim), s.DeleteClass(ctx, s.Namespace+"-"+v.Claim)))
	}
	s.volumes = s.volumes[:1]

	t.Log("it comes back, serves nothing and has erased nothing")
	s.Must(s.Lab.PowerOn(ctx, nodeB))
	s.On(nodeB, "modprobe nvmet-tcp")
	s.importPool(nodeB)
	s.Must(s.DeclarePools(ctx, nodeB, v1alpha1.DefaultNetworkDomain, s.guid))
	s.checkWhole(s.thin)
	erase := []string{"recover", "--apply", "--erase"}
	for _, o := range s.orphans(len(pooled) + 1) {
		erase = append(erase, o.Name)
	}
	// The entry in /etc/exports.d has survived, but serves only what is mounted at its path.
	if served := s.On(nodeB, "ls /sys/kernel/config/nvmet/subsystems; exportfs -v | grep '(' | grep -v mountpoint || true; grep vol- /proc/mounts || true"); served != "" {
		t.Errorf("node %s serves %s", nodeB, served)
	}
	s.mustDistort(erase...)
	s.Until("the orphans are erased", nodeB, "zfs list -H -t all -o name | grep -c vol- || true", "0")
	s.Must(errors.Join(s.CordonNode(ctx, storage, false), s.CordonNode(ctx, nodeB, false)))
	s.Must(s.DeleteStorageNode(ctx, storage)) // the move has left it without pools
	s.end(nodeB)
	s.Must(s.RunAgent(ctx, nodeB, false))
}
