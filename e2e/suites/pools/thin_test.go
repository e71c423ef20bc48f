package pools

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	thinClass    = "e2e-thin"
	thinNFSClass = "e2e-thin-nfs"
)

// TestThinVolumesAndGroups runs its parts in order on one pool.
func TestThinVolumesAndGroups(t *testing.T) {
	onAPool(t, []part{
		{"a group snapshot keeps the order of writes to its volumes", grouped},
		{"without overcommit, every volume can be overwritten whole", overwritten},
		{"an overcommitted pool runs full, and a discard frees it", filled},
		{"nothing is left", func(t *testing.T, w *world) {
			w.mustHold(t, pool+"/distort/fs")
			suite.Must(t, w.DeleteClass(t.Context(), thinClass))
			suite.Must(t, w.DeleteClass(t.Context(), thinNFSClass))
			suite.Must(t, w.DeleteStorageNode(t.Context(), w.node))
			suite.Must(t, zpool.Destroy(t.Context(), w.storage, pool))
		}},
	})
}

func zvolDevice(v *v1alpha1.Volume) string { return "/dev/zvol/" + v.Status.DatasetPath }

// count writes ever higher numbers to $1 and then to $2, each after the other was acknowledged.
// Its last write begins after /var/tmp/stop was created.
const count = `i=0; last=; until [ "$last" ]; do [ -e /var/tmp/stop ] && last=yes; i=$((i+1))
for d in "$1" "$2"; do echo $i | dd of="$d" bs=4k conv=sync,notrunc oflag=direct status=none; done
touch /var/tmp/counting; sleep 0.5; done; rm /var/tmp/stop /var/tmp/counting`

func grouped(t *testing.T, w *world) {
	ctx := t.Context()
	for name, transport := range map[string]string{thinClass: "tcp", thinNFSClass: "nfs"} {
		suite.Must(t, w.CreateClass(ctx, flow.Class{Name: name, Parameters: map[string]string{
			"target-backend": "zfs", "transport": transport, "thin-provision": "true", "compression": "off",
		}}))
	}
	claims := []flow.Claim{{Name: "log", Class: thinClass, Block: true}, {Name: "table", Class: class, Block: true}, {Name: "files", Class: thinNFSClass}}
	var sources, restored []*v1alpha1.Volume
	for i := range claims {
		claims[i].Size = "64Mi"
		sources = append(sources, w.provision(t, claims[i]))
	}
	counted := make(chan error, 1)
	go func() {
		_, err := w.storage.Output(ctx, "nice", "sh", "-ec", count, "sh", zvolDevice(sources[0]), zvolDevice(sources[1]))
		counted <- err
	}()
	w.sh(t, w.node, "until [ -e /var/tmp/counting ]; do sleep 0.1; done")
	members, err := w.TakeGroupSnapshot(ctx, "together", snapshotClass)
	w.sh(t, w.node, "touch /var/tmp/stop")
	suite.Must(t, errors.Join(err, <-counted))
	for _, c := range claims {
		c.Name, c.From = c.Name+"-restored", flow.FromSnapshot(members[c.Name])
		restored, claims = append(restored, w.provision(t, c)), append(claims, c)
	}
	number := func(v *v1alpha1.Volume) int {
		n, err := strconv.Atoi(w.sh(t, w.node, `dd if="$1" bs=4k count=1 iflag=direct status=none | tr -d '\0'`, zvolDevice(v)))
		suite.Must(t, err)
		return n
	}
	if log, table, last := number(restored[0]), number(restored[1]), number(sources[1]); log < table || log > table+1 || last <= log {
		t.Errorf("the group has write %d of the first volume and %d of the second, out of %d", log, table, last)
	}
	for _, v := range append(sources, restored...) {
		if reserved := w.sh(t, w.node, `zfs get -Hp -o value refreservation "$1"`, v.Status.DatasetPath); (reserved == "0") != v.Spec.Thin {
			t.Errorf("%s has thin %t and reserves %s bytes", v.Status.DatasetPath, v.Spec.Thin, reserved)
		}
	}
	suite.Must(t, w.DeleteGroupSnapshot(ctx, "together"))
	for _, c := range claims {
		suite.Must(t, w.DeleteClaim(ctx, c.Name))
	}
}

// overwritten promises a pool to its last bytes, to volumes and to snapshots that share their blocks.
func overwritten(t *testing.T, w *world) {
	ctx := t.Context()
	w.sh(t, w.node, `zfs create -o refreservation=$(($(zfs get -Hp -o value available "$1") - (128 << 20))) "$1/other"`, pool)
	claim := func(name string, mib int) flow.Claim {
		return flow.Claim{Name: name, Class: thinClass, Size: fmt.Sprint(mib, "Mi"), Block: true}
	}
	overwrite := func(v *v1alpha1.Volume) {
		w.sh(t, w.node, `dd if=/dev/zero of="$1" bs=1M count=$2 oflag=direct conv=fsync status=none`, zvolDevice(v), strconv.FormatInt(v.Status.ActualCapacity>>20, 10))
	}
	volumes, days := []*v1alpha1.Volume{w.provision(t, claim("kept", 32))}, []string{"monday", "tuesday", "wednesday", "thursday"}
	overwrite(volumes[0])
	for _, day := range days { // together they are larger than the pool
		_, err := w.TakeSnapshot(ctx, day, snapshotClass, "kept")
		suite.Must(t, err)
	}
	// The agent may refuse what an older sample has let through, so the last claim ends either way.
	claims := []string{"kept"}
	for refused := false; !refused; {
		c := claim(fmt.Sprint("more-", len(claims)), 16)
		claims = append(claims, c.Name)
		suite.Must(t, w.CreateClaim(ctx, c))
		suite.Must(t, w.Eventually(ctx, c.Name+" is created or refused", func(ctx context.Context) (string, error) {
			events := &corev1.EventList{}
			err := w.Client().List(ctx, events, client.InNamespace(namespace), client.MatchingFields{"involvedObject.name": c.Name})
			for _, e := range events.Items {
				if refused = strings.Contains(e.Message, "ResourceExhausted"); refused || e.Reason == "ProvisioningSucceeded" {
					return "", nil
				}
			}
			return "neither", err
		}))
		if !refused {
			v, err := w.WaitPoolBound(ctx, c.Name)
			suite.Must(t, err)
			volumes = append(volumes, v)
		}
	}
	if len(volumes) < 3 {
		t.Errorf("only %d volumes fit beside the snapshots", len(volumes))
	}
	for _, v := range volumes {
		overwrite(v)
	}
	t.Logf("%d volumes were overwritten, and %s bytes are left", len(volumes), w.sh(t, w.node, `zpool sync "$1"; zfs get -Hp -o value available "$1"`, pool))
	suite.Must(t, w.DeleteClaim(ctx, claims[len(claims)-1]))
	for _, day := range days {
		suite.Must(t, w.DeleteSnapshot(ctx, day))
	}
	for _, name := range claims[:len(claims)-1] {
		suite.Must(t, w.DeleteClaim(ctx, name))
	}
	w.sh(t, w.node, `zfs destroy "$1/other" && zpool sync "$1"`, pool)
}

func filled(t *testing.T, w *world) {
	ctx := t.Context()
	waitFor := func(reason string) {
		t.Helper()
		_, err := w.WaitStorageNodeCondition(ctx, w.node, v1alpha1.ConditionThinPoolHealthy, reason)
		suite.Must(t, err)
	}
	refused := func(claim flow.Claim, reason eligibility.Reason) {
		t.Helper()
		suite.Must(t, w.CreateClaim(ctx, claim))
		_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", claim.Name, "ProvisioningFailed", string(reason))
		suite.Must(t, err)
	}
	// Somebody else's reservation leaves little to fill.
	w.sh(t, w.node, `zfs create -o refreservation=$(($(zfs get -Hp -o value available "$1") - (256 << 20))) "$1/other"`, pool)
	refused(flow.Claim{Name: "huge", Class: thinClass, Size: "10Gi", Block: true}, eligibility.NoSpace)
	suite.Must(t, w.OvercommitPools(ctx, w.node, 100))
	huge, err := w.WaitPoolBound(ctx, "huge")
	suite.Must(t, err)
	_, err = w.StartPod(ctx, flow.Pod{Name: "huge", Image: prepare.WorkloadImage, Claim: "huge", Node: first, Block: true})
	suite.Must(t, err)
	run := func(format string, args ...any) string {
		t.Helper()
		out, err := w.Exec(ctx, "huge", "sh", "-c", fmt.Sprintf(format, args...))
		suite.Must(t, err)
		return out
	}
	write := func(mib int) string {
		return run("dd if=/dev/urandom of=%s bs=1M seek=%d count=1 oflag=direct conv=fsync 2>&1 || true", flow.DevicePath, mib)
	}
	read := func() string {
		return run("dd if=%s bs=1M count=1 iflag=direct 2>/dev/null | sha256sum", flow.DevicePath)
	}
	write(0)
	acknowledged := read()

	// From the storage node, which is faster than the fabric.
	const fill = `dd if=/dev/zero of="$1" bs=1M seek=1 count=$2 oflag=direct conv=fsync status=none`
	w.sh(t, w.node, fill, zvolDevice(huge), "216")
	waitFor(v1alpha1.ReasonThinPoolNearlyFull)
	_, err = w.WaitEvent(ctx, "StorageNode", w.node, v1alpha1.ReasonThinPoolNearlyFull)
	suite.Must(t, err)
	refused(flow.Claim{Name: "late", Class: thinClass, Size: "64Mi"}, eligibility.ThinPoolFull)
	w.sh(t, w.node, "! "+strings.Replace(fill, "seek=1", "seek=217", 1), zvolDevice(huge), "100")
	waitFor(v1alpha1.ReasonThinPoolFull)
	if out := write(5000); !strings.Contains(out, "No space left on device") || read() != acknowledged {
		t.Errorf("a write to a full pool: %s", out)
	}

	run("blkdiscard -o %d -l %d %s", 1<<20, 400<<20, flow.DevicePath)
	waitFor(v1alpha1.ReasonThinPoolHasSpace)
	if out := write(5000); strings.Contains(out, "dd:") || read() != acknowledged {
		t.Errorf("after the discard: %s", out)
	}
	_, err = w.WaitPoolBound(ctx, "late")
	suite.Must(t, err)
	suite.Must(t, w.DeletePod(ctx, "huge"))
	suite.Must(t, w.DeleteClaim(ctx, "huge"))
	suite.Must(t, w.DeleteClaim(ctx, "late"))
	w.sh(t, w.node, `zfs destroy "$1/other"`, pool)
}
