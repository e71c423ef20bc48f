// Package restore follows docs/operations/disaster-recovery.md with every kind of volume.
package restore

import (
	"slices"
	"strings"
	"testing"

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
	chart        = install.Chart{Values: []string{"snapshots.enabled=true", "agent.nfs=true"}}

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
	guid       string
	volumes    []*world.Volume
	thin, zvol *world.Volume
	sums       map[string]string
}

// begin gives a volume of each class data, on nodeA. Those of "thin" and "zvol" get a snapshot of that
// name, and other data after it. Classes of drives come first, and take the drives in their order.
func begin(t *testing.T, namespace string, classes ...string) *story {
	s, ctx := &story{World: world.Open(t, namespace), sums: map[string]string{}}, t.Context()
	s.install()
	s.importPool(storage)
	s.Must(s.DeclarePools(ctx, storage, v1alpha1.DefaultNetworkDomain, s.guid))
	for i, class := range classes {
		if parameters[class]["target-backend"] == "" {
			s.Claim(layout.Drives()[i])
		}
		s.create(flow.Claim{Name: class}, class)
	}
	s.thin, s.zvol = s.volumes[slices.Index(classes, "thin")], s.volumes[slices.Index(classes, "zvol")]
	s.Start(nodeA, s.volumes...)
	s.write(s.volumes...)
	for _, v := range []*world.Volume{s.thin, s.zvol} {
		_, err := s.TakeSnapshot(ctx, v.Name, "distort", v.Claim)
		s.Must(err)
		s.sums["snapshot of "+v.Name] = s.sums[v.Name]
		s.write(v)
	}
	return s
}

func (s *story) install() {
	s.Must(s.Lab.ServeSnapshots(s.T.Context()))
	suite.Upgrade(s.T, s.Lab, chart)
}

// importPool creates the pool if the node has none.
func (s *story) importPool(node string) {
	ctx, guest := s.T.Context(), suite.Guest(s.T, s.Lab, node)
	s.Must(zpool.Load(ctx, guest, suite.Prepared(s.T, prepare.StepZFS)))
	s.Must(zpool.ServeNFS(ctx, guest))
	var err error
	s.guid, err = zpool.Ensure(ctx, guest, pool, "2G")
	s.Must(err)
}

// wipeEtcd leaves a new cluster with DISTORT installed, on the same drives and pool.
func (s *story) wipeEtcd() {
	ctx := s.T.Context()
	s.Stop(s.volumes...)
	for _, node := range layout.Nodes() {
		s.On(node.Name, "sync")
	}
	s.Must(s.Lab.Rebuild(ctx))
	s.Must(s.EnsureNamespace(ctx))
	s.install()
	s.importPool(storage)
}

// distort runs the plugin.
func (s *story) distort(args ...string) (string, error) {
	var out strings.Builder
	err := s.Lab.Plugin(s.T.Context(), &out, args...)
	return out.String(), err
}

func (s *story) mustDistort(args ...string) {
	s.T.Helper()
	out, err := s.distort(args...)
	s.T.Logf("kubectl distort %s\n%s", strings.Join(args, " "), out)
	s.Must(err)
}

func (s *story) create(claim flow.Claim, class string) *world.Volume {
	claim.Size = "64Mi"
	v := s.Request(claim, parameters[class])
	s.Must(s.WaitClaimBound(s.T.Context(), v.Claim))
	s.volumes = append(s.volumes, v)
	return v
}

func (s *story) write(volumes ...*world.Volume) {
	for _, v := range volumes {
		sum, err := s.WriteFile(s.T.Context(), v.Name, file, 2)
		s.Must(err)
		s.sums[v.Name] = sum
	}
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

// checkWhole expands volumes that are in use, and restores and deletes their snapshots.
func (s *story) checkWhole(volumes ...*world.Volume) {
	ctx := s.T.Context()
	var copies []*world.Volume
	for _, v := range volumes {
		s.Must(s.RequestSize(ctx, v.Claim, "128Mi"))
		copies = append(copies, s.restoreSnapshot(v.Name+"-again", v.Name))
	}
	s.Start(nodeA, copies...)
	s.check(copies...)
	for _, v := range volumes {
		s.Must(s.GrowClaim(ctx, v.Claim, "128Mi"))
		s.Must(s.DeleteSnapshot(ctx, v.Name))
	}
}

// end deletes the volumes, proves that nothing is left, and destroys the pool.
func (s *story) end(poolNode string) {
	ctx, guest := s.T.Context(), suite.Guest(s.T, s.Lab, poolNode)
	if s.Finish(s.volumes...); s.T.Failed() {
		return
	}
	if left, err := zpool.Datasets(ctx, guest, pool); err != nil || slices.ContainsFunc(left, func(name string) bool { return strings.Contains(name, "vol-") }) {
		s.T.Fatalf("the pool has %v, %v", left, err)
	}
	s.Must(s.DeleteStorageNode(ctx, poolNode))
	s.Must(zpool.Destroy(ctx, guest, pool))
	suite.Upgrade(s.T, s.Lab, install.Chart{})
}
