package preflight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func (c *Cluster) checkClass(s subject, class *storagev1.StorageClass) {
	check, found := c.ClassChecks[class.Name]
	switch {
	case !found:
		s.add(Warning, "parameters", "the CSI controller has not checked it", "run this again when the controller is ready and as new as this plugin")
		return
	case check.ParameterError != "":
		s.add(Failed, "parameters", check.ParameterError, "parameters cannot be edited: delete the class and create it again, which leaves its volumes alone")
		return
	}
	what := fmt.Sprintf("%s over %s", cmp.Or(backend.For(check.Kind, check.Backend, "").Class, string(check.Backend)), check.Transport)
	if check.VolumeManager != "" {
		what = fmt.Sprintf("%s with %s", what, check.VolumeManager)
	}
	s.pass("parameters", what)
	if check.SecretError != "" {
		s.add(Failed, "secrets", check.SecretError, "create the class again without them, or name the Secrets in the chart's csiController.secrets")
	}
	if check.MountOptionError != "" {
		s.add(Failed, "mount options", check.MountOptionError, "kubectl edit storageclass "+class.Name)
	}
	serving := slices.DeleteFunc(slices.Clone(c.Targets), func(t v1alpha1.RDMAStorageNode) bool { return !c.serves(&t, check) })
	if len(serving) == 0 {
		s.add(Warning, "storage", "no storage node serves "+what, "delete the class if it is not needed; else "+needs(check))
		return
	}
	if len(serving) < int(check.Replicas) {
		s.add(Warning, "storage", fmt.Sprintf("its %d replicas need as many storage nodes that serve %s, and the cluster has %d", check.Replicas, what, len(serving)),
			"delete the class if it is not needed; else add a storage node")
		return
	}
	c.checkNodesHave(s, check.Transport.InitiatorModule()+", which is", func(n *storagev1.CSINode) bool { return !lacksModule(n, check.Transport) })
	if check.Replicas > 0 {
		c.checkNodesHave(s, "dm-mirror, dm-multipath, dm-round-robin and a plugin that knows replicas; one of these is", func(n *storagev1.CSINode) bool {
			return slices.Contains(features(n), v1alpha1.FeatureMirror)
		})
	}
	if check.Replicas > 0 && allowsMultiWriter(class) {
		c.checkRelays(s, check.Transport)
	}
}

// checkNodesHave names the nodes whose plugin lacks something that the volumes of a class need.
func (c *Cluster) checkNodesHave(s subject, what string, has func(*storagev1.CSINode) bool) {
	if lacking := c.nodesWithout(has); len(lacking) > 0 {
		s.add(Warning, "modules", fmt.Sprintf("its volumes need %s missing on %s", what, strings.Join(lacking, ", ")), c.installModulesOn(lacking))
	}
}

// nodesWithout returns the nodes that have the plugin and lack something.
func (c *Cluster) nodesWithout(has func(*storagev1.CSINode) bool) (lacking []string) {
	for i := range c.CSINodes {
		if n := c.registered(c.CSINodes[i].Name); n != nil && !has(n) {
			lacking = append(lacking, n.Name)
		}
	}
	return lacking
}

// installModulesOn returns the advice for at least one node.
func (c *Cluster) installModulesOn(nodes []string) string {
	fix := "on " + nodes[0] + ", " + installModules(named(c.Nodes, nodes[0]))
	if len(nodes) > 1 {
		fix += "; do likewise on the other nodes"
	}
	return fix
}

func (c *Cluster) serves(target *v1alpha1.RDMAStorageNode, check v1alpha1.ClassCheck) bool {
	owner := named(c.Owners, target.Name)
	if !slices.Contains(eligibility.Transports(target, owner), check.Transport) {
		return false
	}
	if check.Kind == v1alpha1.KindVolume {
		return owner != nil && len(owner.Spec.AuthoritativePoolGUIDs) > 0
	}
	return slices.Contains(eligibility.Backends(target), check.Backend) && eligibility.VolumeManager(target.Spec.VolumeManagers, check.VolumeManager) == ""
}

// needs says what a storage node must have for the class.
func needs(check v1alpha1.ClassCheck) string {
	var all []string
	if check.Kind == v1alpha1.KindVolume {
		all = append(all, "declare a pool in a StorageNode")
	}
	if check.Backend == v1alpha1.BackendSPDK {
		all = append(all, "set the chart's spdk.mode")
	}
	if check.VolumeManager != "" {
		all = append(all, "install the kernel modules dm-mod and dm-thin-pool on a storage node")
	}
	switch check.Transport {
	case v1alpha1.TransportNFS:
		all = append(all, "run nfsd and set the chart's agent.nfs")
	case v1alpha1.TransportRDMA:
		all = append(all, "give a storage node an active RDMA port with an address")
	default:
	}
	return cmp.Or(strings.Join(all, ", and "), "check the addresses of the storage nodes")
}
