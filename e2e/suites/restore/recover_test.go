package restore

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// orphan is what the suite reads of kubectl distort recover.
type orphan struct{ Kind, Name, Format, ReservedFor, Refusal string }

// orphans waits until the plugin lists so many.
func (s *story) orphans(count int) []orphan {
	args := []string{"recover", "--namespace", s.Namespace, "--output=json"}
	s.UntilDistort(`"orphan":`, count, args...)
	out, err := s.distort(args...)
	s.Must(err)
	var plan struct{ Items []orphan }
	s.Must(json.Unmarshal([]byte(out), &plan))
	return plan.Items
}

func TestVolumesAreRecoveredWithoutABackup(t *testing.T) {
	s, ctx := begin(t, "e2e-recover", "partition", "lvm", "thin", "zvol", "dataset"), t.Context()

	t.Log("a partition and a zvol lose their labels, as in 0.0.1; a snapshot outlives its volume")
	old := []*world.Volume{s.create(flow.Claim{Name: "old-partition"}, "partition"), s.create(flow.Claim{Name: "old-zvol"}, "zvol")}
	s.Start(nodeB, old...)
	s.write(old...)
	zvol, err := s.PoolVolume(ctx, "old-zvol")
	s.Must(err)
	s.On(storage, "zfs inherit distort:label "+zvol.Status.DatasetPath+"; dd if=/dev/zero of="+world.DrivePath(layout.Drives()[0])+" bs=1k seek=641 count=1 conv=fsync")
	gone := s.restoreSnapshot("gone", "thin")
	_, err = s.TakeSnapshot(ctx, "of-gone", "distort", gone.Claim)
	s.Must(err)
	_, err = s.RequestDeletion(ctx, gone.Claim)
	s.Must(err)
	s.volumes = s.volumes[:len(s.volumes)-1]
	s.Until("the volume is deleted", storage, "dmsetup ls | grep -c -e -vol--", "2")

	t.Log("etcd is wiped, DISTORT is installed again, and drives and pool are given to it")
	s.wipeEtcd()
	s.Must(s.ClaimDrives(ctx, layout.Drives()))
	s.Must(s.DeclarePools(ctx, storage, v1alpha1.DefaultNetworkDomain, s.guid))
	found := s.orphans(len(s.volumes) + 3)
	s.mustDistort("recover", "--apply", "--namespace", s.Namespace)
	s.orphans(0)
	s.mustDistort("recover", "--apply")

	t.Log("claims and VolumeSnapshots of the old names get them")
	for _, o := range found {
		name := strings.TrimPrefix(o.ReservedFor, s.Namespace+"/")
		if o.Kind == "Snapshot" {
			s.Must(s.BindSnapshot(ctx, name, o.Name))
			continue
		}
		claim, class := flow.Claim{Name: name, Size: "64Mi"}, name
		if name == o.Name {
			at := map[string]int{"NVMePartition": 0, "Volume": 1}[o.Kind]
			old[at].Claim, class = name, strings.TrimPrefix(old[at].Name, "old-")
		}
		s.Request(claim, parameters[class])
		s.Must(s.WaitClaimBound(ctx, name))
		policy := client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`))
		s.Must(s.Client().Patch(ctx, &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: o.Name}}, policy))
	}
	s.Start(nodeB, s.volumes...)
	s.check(s.volumes...)
	s.checkWhole(s.thin, s.zvol)
	s.Must(s.GrowClaim(ctx, old[0].Claim, "128Mi"))

	t.Log("the snapshot of the deleted volume is restored, and a recovered volume gets a new one")
	s.sums["from-gone"] = s.sums["gone"]
	late := s.create(flow.Claim{Name: "from-gone", From: flow.FromSnapshot("of-gone")}, "thin")
	s.Start(nodeA, late)
	s.check(late)
	_, err = s.TakeSnapshot(ctx, "new", "distort", old[1].Claim)
	s.Must(errors.Join(err, s.DeleteSnapshot(ctx, "new"), s.DeleteSnapshot(ctx, "of-gone")))
	s.end(storage)
}
