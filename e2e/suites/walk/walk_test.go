// Package walk runs the walk in the lab, with claims, pods and ext4.
package walk

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// cluster implements walk.Cluster.
type cluster struct {
	*world.World
	// attributeClasses counts them. Each change has a new one, since a restore can undo what a claim's class says.
	attributeClasses int
	// leftOver are the classes that the test deletes at its end, as kubectl names them.
	leftOver []string
	// protected has the names of the snapshots whose restore was cancelled.
	protected map[string]bool
	// managerStopped is true between StopController and StartController of the manager.
	managerStopped bool
	// shared has the volumes that pods reach through an NFS server, by name. Two of three new ones do, whatever their source.
	shared  map[string]*world.Volume
	created int
}

func TestWalk(t *testing.T) {
	c := &cluster{World: world.OpenForReplicas(t, "e2e-walk"), shared: map[string]*world.Volume{}, protected: map[string]bool{}}
	nodes := c.UseAllStorageNodes()
	c.Must(c.Lab.ServeSnapshots(t.Context()))
	// With these intervals, orphans are reported after seconds.
	c.Configure("snapshots.enabled=true", "agent.nfs=true", "agent.extraArgs={--check-interval=15s,--scan-interval=15s}", world.SharedVolumes, world.ServersOnConsumers)
	c.ProvideApart(suite.LVM, suite.Thin)
	c.Provide(suite.Zvol)
	walk.Run(t, c, walk.Options{
		Nodes:          map[string][]string{"lvm": nodes, "lvm-thin": nodes, "zfs": nodes},
		Consumers:      [2]string{world.NodeA, world.NodeB},
		Steps:          20,
		InterruptEvery: 6,
		// These wait for a heartbeat to expire and a guest to boot, or for the agents' scans.
		Slow: []string{"lose-node", "restore-objects", "recover"},
	})
	for _, class := range c.leftOver {
		c.Kubectl("delete", class)
	}
	c.Finish()
}

func claimOf(v *walk.Volume) *world.Volume { return &world.Volume{Claim: v.Name, Name: v.Name} }

func (c *cluster) Plugin(args ...string) (string, error) {
	var out strings.Builder
	err := c.Lab.Plugin(c.T.Context(), &out, args...)
	return out.String(), err
}

// awaitText waits until kubectl get prints a text.
func (c *cluster) awaitText(text string, args ...string) {
	c.Must(c.Eventually(c.T.Context(), args[0]+" says "+text, func(context.Context) (string, error) {
		if out := c.Kubectl(append([]string{"get", "--namespace=" + c.Namespace}, args...)...); !strings.Contains(out, text) {
			return "it says " + out, nil
		}
		return "", nil
	}))
}

func (c *cluster) Snapshot(s *walk.Snapshot, of *walk.Volume, refusal string) {
	if refusal != "" {
		_, err := c.RequestSnapshot(c.T.Context(), s.Name, "distort", of.Name)
		c.Must(err)
		c.awaitText(refusal, "volumesnapshot/"+s.Name, "-o", "jsonpath={.status.error.message}")
		c.DeleteSnapshot(s)
		return
	}
	taken, err := c.TakeSnapshot(c.T.Context(), s.Name, "distort", of.Name)
	c.Must(err)
	parent, _ := v1alpha1.ReplicaOf(taken)
	s.Object = cmp.Or(parent.Name, taken.Name)
}

func (c *cluster) DeleteSnapshot(s *walk.Snapshot) {
	if c.protected[s.Name] {
		c.deleteProtectedSnapshot(s.Name)
		return
	}
	c.Must(c.World.DeleteSnapshot(c.T.Context(), s.Name))
}

// deleteProtectedSnapshot removes the finalizer that external-provisioner leaves on the source of a cancelled restore.
// The provisioner itself looks for those only every five minutes.
func (c *cluster) deleteProtectedSnapshot(name string) {
	const finalizer = "provisioner.storage.kubernetes.io/volumesnapshot-as-source-protection"
	snapshot := &unstructured.Unstructured{}
	snapshot.SetGroupVersionKind(schema.GroupVersionKind{Group: "snapshot.storage.k8s.io", Version: "v1", Kind: "VolumeSnapshot"})
	c.Kubectl("delete", "--namespace="+c.Namespace, "volumesnapshot/"+name, "--wait=false")
	c.Must(c.Eventually(c.T.Context(), "VolumeSnapshot "+name+" is gone", func(ctx context.Context) (string, error) {
		err := c.Client().Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, snapshot)
		if err == nil && controllerutil.RemoveFinalizer(snapshot, finalizer) {
			err = c.Client().Update(ctx, snapshot)
		}
		if err != nil && !apierrors.IsConflict(err) {
			return "", client.IgnoreNotFound(err)
		}
		return fmt.Sprint("it has the finalizers ", snapshot.GetFinalizers()), nil
	}))
}

// Start gives a new filesystem its ballast.
func (c *cluster) Start(v *walk.Volume) {
	c.World.Start(v.Node, claimOf(v))
	if len(v.Files) == 0 {
		c.In(v.Name, fmt.Sprintf("dd if=/dev/urandom of=%s/ballast bs=1M count=%d conv=fsync status=none", flow.DataDir, ballastMiB))
	}
}

func (c *cluster) Stop(v *walk.Volume) { c.World.Stop(claimOf(v)) }

// A file has its name in each line.
const fileLines = 4096

func (c *cluster) Write(v *walk.Volume, file string) {
	c.In(v.Name, fmt.Sprintf("yes %s | head -n %d >%s/%[1]s", file, fileLines, flow.DataDir))
}

func (c *cluster) Read(v *walk.Volume) (found walk.Content) {
	const sizeOf = `awk '$5 == "%s" {device = $3} $1 ":" $2 == device {print $3 / 1024}' /proc/%s/mountinfo /proc/partitions; `
	script := "cd " + flow.DataDir + "; for f in file-*; do dd if=$f iflag=direct bs=64k status=none; done | uniq -c"
	var out []string
	if shared := c.shared[v.Name]; shared != nil {
		out = append(out, c.On(c.Server(shared).Spec.NodeName, fmt.Sprintf(sizeOf, "/volume", "$(pgrep -nf '[-]-mode=nfs-server')")))
	} else {
		script = fmt.Sprintf(sizeOf, flow.DataDir, "self") + script
	}
	out = append(out, strings.Fields(c.In(v.Name, script))...)
	var err error
	found.MiB, err = strconv.ParseInt(out[0], 10, 64)
	for run := range slices.Chunk(out[1:], 2) {
		if err != nil || len(run) != 2 || run[0] != strconv.Itoa(fileLines) {
			c.T.Fatalf("the size and the lines of %s are %.1000q", v.Name, out)
		}
		found.Files = append(found.Files, run[1])
	}
	return found
}

func (c *cluster) PowerOff(node string) {
	c.Must(c.Evacuate(c.T.Context(), node))
	c.Must(c.Lab.PowerOff(c.T.Context(), node))
	c.awaitText(v1alpha1.ReasonHeartbeatExpired, "rdmastoragenode/"+node, "-o", "jsonpath={.status.conditions[*].reason}")
}
