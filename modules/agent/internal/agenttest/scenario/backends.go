package scenario

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// BackendIdentity is how the world's backend names the volume of the partition.
func (w *World) BackendIdentity(p *v1alpha1.NVMePartition) *v1alpha1.BackendIdentity {
	w.T.Helper()
	if w.Node.SPDK == nil {
		return &v1alpha1.BackendIdentity{PartitionUUID: identity.PartitionUUID(string(p.UID))}
	}
	name := identity.ExternalID(string(p.UID))
	for _, l := range w.Node.SPDK.Lvols() {
		if l.Name == name {
			return &v1alpha1.BackendIdentity{LvstoreName: "lvs_" + Serial, LvstoreUUID: p.Status.Backend.LvstoreUUID, LvolName: name, LvolUUID: l.UUID}
		}
	}
	w.T.Fatalf("no logical volume %s", name)
	return nil
}

// DeviceID is the UUID of the partition's volume, as its status has it.
func DeviceID(p *v1alpha1.NVMePartition) string {
	return p.Status.Backend.PartitionUUID + p.Status.Backend.LvolUUID
}

// Proof is what the evidence of a fence says, its source first.
func (w *World) Proof() []string {
	if w.Node.SPDK == nil {
		return []string{"configfs", "drained", "removed with all controllers"}
	}
	return []string{"nvmf_subsystem_get_controllers", "off the list", "no controller of theirs"}
}

// Admissions are the changes of the target since the last call by which it admits a
// host.
func (w *World) Admissions() []string {
	trace := w.Node.Kernel.Trace()
	if w.Node.SPDK != nil {
		trace = w.Node.SPDK.Trace()
	}
	return slices.DeleteFunc(trace, func(line string) bool {
		link := strings.HasPrefix(line, "symlink ") && strings.Contains(line, "/allowed_hosts/")
		return !link && !strings.HasPrefix(line, "nvmf_subsystem_add_host ")
	})
}

// Site is a kind of storage node.
type Site struct {
	Name  string
	world func(t *testing.T) *World
}

// Open returns a world on such a node, which ends with the test.
func (s Site) Open(t *testing.T) *World { return s.world(t) }

// OnEachTarget runs a test of partitions on a node with the kernel target, and on one with SPDK.
func OnEachTarget(t *testing.T, test func(*testing.T, Site)) {
	for _, on := range []Site{
		{"kernel", func(t *testing.T) *World { return NewWorld(t) }},
		{"spdk", func(t *testing.T) *World { return NewSPDKWorld(t) }},
	} {
		t.Run(on.Name, func(t *testing.T) { test(t, on) })
	}
}
