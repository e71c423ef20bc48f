package walk

import (
	"fmt"

	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Each filesystem has a ballast of random data. With that and its metadata, a copy over a throttled link takes about
// 40 seconds. A copy within one node uses no link, so the walk may miss it.
const (
	ballastMiB = 4
	throttle   = "tbf rate 1500kbit burst 128kb latency 300ms"
)

func (c *cluster) HoldCopies() { c.onEachLink("tc qdisc replace dev $link root " + throttle) }

func (c *cluster) ReleaseCopies() { c.onEachLink("tc qdisc del dev $link root") }

// onEachLink runs a command on each guest, with its interface to the lab's network in $link.
func (c *cluster) onEachLink(command string) {
	const findLink = `link=$(ip -o -4 addr | awk 'index($4, "%s/") == 1 {print $2; exit}'); `
	for _, node := range c.Lab.Nodes() {
		c.On(node.Name, fmt.Sprintf(findLink, node.Address())+command)
	}
}

func (c *cluster) StopController(controller walk.Controller) {
	c.scale(controller, 0)
	c.UntilKubectl("", "get", "pods", "--namespace="+v1alpha1.DefaultNamespace, "--selector=app.kubernetes.io/component="+string(controller), "-o", "name")
	if controller == walk.Manager {
		c.managerStopped = true
	}
}

// StartController starts the one replica that the lab has of each.
func (c *cluster) StartController(controller walk.Controller) {
	c.scale(controller, 1)
	if controller == walk.Manager {
		c.managerStopped = false
	}
	if c.managerStopped {
		c.awaitSidecars()
		return
	}
	c.Must(c.WaitLeaders(c.T.Context()))
}

// awaitSidecars is for a time without the manager, whose Lease WaitLeaders would wait for. The sidecars begin their work
// at the latest when the manager is started, which releases their old Leases.
func (c *cluster) awaitSidecars() {
	c.UntilKubectl("1", "get", "deployment/distort-"+string(walk.CSIController), "--namespace="+v1alpha1.DefaultNamespace, "-o", "jsonpath={.status.readyReplicas}")
}

func (c *cluster) scale(controller walk.Controller, replicas int) {
	c.Kubectl("scale", "--namespace="+v1alpha1.DefaultNamespace, "deployment/distort-"+string(controller), fmt.Sprint("--replicas=", replicas))
}
