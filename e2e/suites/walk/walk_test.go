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

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// cluster implements walk.Cluster.
type cluster struct {
	*world.World
	// attributeClasses counts them. Each change has a new one, since a restore can undo what a claim's class says.
	attributeClasses int
	// shared has the volumes that pods reach through an NFS server, by name. Two of three new ones do, whatever their source.
	shared  map[string]*world.Volume
	created int
}

func TestWalk(t *testing.T) {
	c := &cluster{World: world.OpenForReplicas(t, "e2e-walk"), shared: map[string]*world.Volume{}}
	nodes := c.UseAllStorageNodes()
	c.Must(c.Lab.ServeSnapshots(t.Context()))
	// With these intervals, orphans are reported after seconds.
	c.Configure("snapshots.enabled=true", "agent.nfs=true", "agent.extraArgs={--check-interval=15s,--scan-interval=15s}", world.SharedVolumes, world.ServersOnConsumers)
	c.ProvideApart(suite.LVM, suite.Thin)
	c.Provide(suite.Zvol)
	walk.Run(t, c, walk.Options{Nodes: map[string][]string{"lvm": nodes, "lvm-thin": nodes, "zfs": nodes}, Consumers: [2]string{world.NodeA, world.NodeB}, Steps: 20})
	for n := range c.attributeClasses {
		c.Must(c.Client().Delete(t.Context(), c.attributeClass(n, 0)))
	}
	c.Finish()
}

func claimOf(v *walk.Volume) *world.Volume { return &world.Volume{Claim: v.Name, Name: v.Name} }

func (c *cluster) Plugin(args ...string) (string, error) {
	var out strings.Builder
	err := c.Lab.Plugin(c.T.Context(), &out, args...)
	return out.String(), err
}

func (c *cluster) Create(v *walk.Volume, r walk.Request) {
	claim := flow.Claim{Name: v.Name, Size: fmt.Sprint(v.MiB, "Mi")}
	if r.Snapshot != nil {
		claim.From = flow.FromSnapshot(r.Snapshot.Name)
	} else if r.Clone != nil {
		claim.From = flow.FromClaim(r.Clone.Name)
	}
	c.created++
	if c.created%3 != 0 {
		claim.AccessMode = corev1.ReadWriteMany
		c.T.Log("  shared")
	}
	r.Parameters["keep-alive-tmo"] = "15" // an emulated guest needs seconds to authenticate
	if requested := c.Request(claim, r.Parameters); r.Refusal == "" {
		h, err := handle.Parse(c.Bound(requested).Handle)
		c.Must(err)
		v.Handle = h.Plain()
		if h.Shared {
			c.shared[v.Name] = requested
		}
		return
	}
	c.awaitText(r.Refusal, "events", "--field-selector=involvedObject.name="+v.Name)
	c.Delete(v)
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

// Delete leaves it to the walk to wait for DISTORT's objects, which may stay for snapshots or for a node.
func (c *cluster) Delete(v *walk.Volume) {
	c.Kubectl("delete", "--namespace="+c.Namespace, "pvc/"+v.Name, "storageclass/"+c.Namespace+"-"+v.Name)
	if v.Handle.Name != "" {
		c.UntilKubectl("", "get", "pv/"+v.Handle.Name, "--ignore-not-found", "-o", "name")
	}
}

func (c *cluster) Expand(v *walk.Volume, mib int64) bool {
	c.Must(c.GrowClaim(c.T.Context(), v.Name, fmt.Sprint(mib, "Mi")))
	return true
}

func (c *cluster) attributeClass(n, replicas int) *storagev1.VolumeAttributesClass {
	return &storagev1.VolumeAttributesClass{
		ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint(c.Namespace, "-", n)}, DriverName: v1alpha1.DriverName, Parameters: map[string]string{"replicas": strconv.Itoa(replicas)},
	}
}

func (c *cluster) SetReplicas(v *walk.Volume, replicas int) {
	class := c.attributeClass(c.attributeClasses, replicas)
	c.attributeClasses++
	c.Must(c.Client().Create(c.T.Context(), class))
	c.Kubectl("patch", "--namespace="+c.Namespace, "pvc/"+v.Name, fmt.Sprintf(`--patch={"spec":{"volumeAttributesClassName":%q}}`, class.Name))
	c.UntilKubectl(class.Name, "get", "--namespace="+c.Namespace, "pvc/"+v.Name, "-o", "jsonpath={.status.currentVolumeAttributesClassName}")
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
	c.Must(c.World.DeleteSnapshot(c.T.Context(), s.Name))
}

func (c *cluster) Start(v *walk.Volume) { c.World.Start(v.Node, claimOf(v)) }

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
