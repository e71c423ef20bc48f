// Package restore loses the objects of every kind of volume, and restores them from a backup.
package restore

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	storage = "storage"
	pool    = "tank"
	file    = flow.DataDir + "/file"
)

var (
	nodeA, nodeB = layout.Consumers()[0], layout.Consumers()[1]
	chart        = install.Chart{Values: []string{"snapshots.enabled=true", "agent.nfs=true", "uninstallGuard=false"}}

	parameters = map[string]map[string]string{
		"partition": {"transport": "tcp"},
		"lvm":       {"transport": "tcp", "volume-manager": "lvm"},
		"thin":      {"transport": "tcp", "volume-manager": "lvm-thin"},
		"zvol":      {"transport": "tcp", "target-backend": "zfs"},
		"dataset":   {"transport": "nfs", "target-backend": "zfs"},
	}
)

// story has the volumes, and the checksums of their files and snapshots, by name.
type story struct {
	*world.World
	volumes []*world.Volume
	sums    map[string]string
}

func (s *story) create(claim flow.Claim, class string) *world.Volume {
	claim.Size = "64Mi"
	v := s.Request(claim, parameters[class])
	s.Must(s.WaitClaimBound(s.T.Context(), v.Claim))
	s.volumes = append(s.volumes, v)
	return v
}

// start is World.Start for more pods than a node takes with their usual requests.
func (s *story) start(node string, volumes ...*world.Volume) {
	for _, v := range volumes {
		pod := v.Pod(v.Name, node)
		pod.CPU = "100m"
		s.Must(s.CreatePod(s.T.Context(), pod))
	}
	for _, v := range volumes {
		s.Must(s.WaitRunning(s.T.Context(), v.Name, node, world.Patience))
	}
}

func (s *story) write(v *world.Volume) {
	sum, err := s.WriteFile(s.T.Context(), v.Name, file, 2)
	s.Must(err)
	s.sums[v.Name] = sum
}

func (s *story) check(volumes ...*world.Volume) {
	for _, v := range volumes {
		if got, err := s.Checksum(s.T.Context(), v.Name, file); err != nil || got != s.sums[v.Name] {
			s.T.Errorf("%s has checksum %s, %v; written was %s", v.Name, got, err, s.sums[v.Name])
		}
	}
}

func (s *story) restoreSnapshot(name, of string) *world.Volume {
	s.sums[name] = s.sums["snapshot of "+of]
	return s.create(flow.Claim{Name: name, From: flow.FromSnapshot(of)}, of)
}

func TestObjectsAreRestoredFromABackup(t *testing.T) {
	s, ctx := &story{World: world.Open(t, "e2e-restore"), sums: map[string]string{}}, t.Context()
	guest := suite.Guest(t, s.Lab, storage)
	s.Must(s.Lab.ServeSnapshots(ctx))
	suite.Upgrade(t, s.Lab, chart)
	s.Must(zpool.Load(ctx, guest, suite.Prepared(t, "restore")[prepare.StepZFS]))
	s.Must(zpool.ServeNFS(ctx, guest))
	guid, err := zpool.Create(ctx, guest, pool, "2G")
	s.Must(err)
	s.Must(s.DeclarePools(ctx, storage, v1alpha1.DefaultNetworkDomain, guid))

	t.Log("each kind of volume gets data, and two get a snapshot")
	for i, class := range []string{"partition", "lvm", "thin"} {
		s.Claim(layout.Drives()[i])
		s.create(flow.Claim{Name: class}, class)
	}
	thin, zvol := s.volumes[2], s.create(flow.Claim{Name: "zvol"}, "zvol")
	s.create(flow.Claim{Name: "dataset"}, "dataset")
	s.start(nodeA, s.volumes...)
	for _, v := range s.volumes {
		s.write(v)
	}
	for _, v := range []*world.Volume{thin, zvol} {
		_, err := s.TakeSnapshot(ctx, v.Name, "distort", v.Claim)
		s.Must(err)
		s.sums["snapshot of "+v.Name] = s.sums[v.Name]
		s.write(v)
	}
	s.restoreSnapshot("copy", "thin")

	t.Log("the backup has attachments to one node, which end after it; one volume lacks its handle, as in the first release")
	backup := backUp(s.World)
	for _, o := range backup {
		if manager, _, _ := unstructured.NestedString(o.Object, "spec", "volumeManager"); manager == "partition" {
			o.SetAnnotations(nil)
		}
	}
	for _, v := range s.volumes {
		s.Must(s.DeletePod(ctx, v.Name))
	}
	for _, v := range s.volumes {
		s.Must(s.WaitDetached(ctx, v.Claim))
	}

	t.Log("the objects are lost, DISTORT is installed again, and they are restored")
	s.Must(s.Lab.Uninstall(ctx))
	lose(s.World)
	suite.Upgrade(t, s.Lab, chart)
	for _, o := range backup {
		s.Must(s.Client().Create(ctx, &o))
	}
	s.start(nodeB, s.volumes...)
	s.check(s.volumes...)

	t.Log("they expand, and their snapshots are restored")
	s.Must(s.RequestSize(ctx, zvol.Claim, "128Mi"))
	s.Must(s.RequestSize(ctx, thin.Claim, "128Mi"))
	copies := []*world.Volume{s.restoreSnapshot("thin-again", "thin"), s.restoreSnapshot("zvol-again", "zvol")}
	s.start(nodeA, copies...)
	s.check(copies...)
	for _, v := range []*world.Volume{thin, zvol} {
		s.Must(s.GrowClaim(ctx, v.Claim, "128Mi"))
		s.Must(s.DeleteSnapshot(ctx, v.Name))
	}
	s.Finish(s.volumes...)
	if left, err := zpool.Datasets(ctx, guest, pool); err != nil || slices.ContainsFunc(left, func(name string) bool { return strings.Contains(name, "vol-") }) {
		t.Errorf("the pool has %v, %v", left, err)
	}
	s.Must(s.DeleteStorageNode(ctx, storage))
	s.Must(zpool.Destroy(ctx, guest, pool))
	suite.Upgrade(t, s.Lab, install.Chart{})
}
