package app_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/recovery"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/storagenode"
)

var errInterrupted = errors.New("interrupted")

// interrupted lets so many writes through, and fails from then on.
type interrupted struct {
	client.Client
	left *int
}

func (c interrupted) write(do func() error) error {
	if *c.left--; *c.left < 0 {
		return errInterrupted
	}
	return do()
}

func (c interrupted) Create(ctx context.Context, o client.Object, opts ...client.CreateOption) error {
	return c.write(func() error { return c.Client.Create(ctx, o, opts...) })
}

func (c interrupted) Patch(ctx context.Context, o client.Object, p client.Patch, opts ...client.PatchOption) error {
	return c.write(func() error { return c.Client.Patch(ctx, o, p, opts...) })
}

func (c interrupted) Delete(ctx context.Context, o client.Object, opts ...client.DeleteOption) error {
	return c.write(func() error { return c.Client.Delete(ctx, o, opts...) })
}

// atEachWrite interrupts a command of the plugin before each of its writes in turn, and runs it again.
// arrange returns the check of the end.
func atEachWrite(t *testing.T, command func(context.Context, client.Client) error, arrange func(*testing.T) func(context.Context) error) {
	for writes, whole := 0, false; !whole && !t.Failed(); writes++ {
		t.Run(fmt.Sprint(writes), func(t *testing.T) {
			start(t)
			check := arrange(t)
			err := command(t.Context(), interrupted{server.client, new(writes)})
			if whole = err == nil; !whole && !errors.Is(err, errInterrupted) {
				t.Fatal(err)
			}
			waitIdle(t)
			if err := command(t.Context(), server.client); err != nil {
				t.Fatalf("the second run: %v", err)
			}
			eventually(t, "the end", check)
		})
	}
}

func cluster(c client.Client, now time.Time) storagenode.Cluster {
	return storagenode.Cluster{Client: c, Namespace: namespace, Now: func() time.Time { return now }}
}

func snapshotOf(v v1alpha1.Slice) *v1alpha1.Snapshot {
	return &v1alpha1.Snapshot{
		ObjectMeta: metav1.ObjectMeta{Name: "of-" + v.GetName(), Finalizers: []string{v1alpha1.SliceFinalizer}},
		Spec:       v1alpha1.SnapshotSpec{Source: v.GetReference(), NodeName: v.GetTargetNode(), RequestFingerprint: strings.Repeat("a", 64)},
	}
}

// nodeA has a drive and a pool, each with a volume and its snapshot, an import and an attachment.
type nodeA struct {
	claim      *v1alpha1.NVMeDeviceClaim
	partition  *v1alpha1.NVMePartition
	volume     *v1alpha1.Volume
	attachment *v1alpha1.NVMeVolumeAttachment
	snapshots  []*v1alpha1.Snapshot
}

func fillNodeA(t *testing.T) nodeA {
	pool(t, "a", taken(t, 10))
	a := nodeA{claim: claim("a", "a"), partition: partition("p", 2), volume: volume("v", 1), attachment: attachment("p", "a")}
	create(t, device("a", "a", "a", 8), a.claim, a.partition, a.volume, volumeImport("i"))
	eventually(t, "fill node a", all(placedOn(a.partition, "a"), placedInPool(a.volume, "a"), placedInPool(importedVolume(), "a")))
	a.attachment.Spec.VolumeRef, a.snapshots = a.partition.GetReference(), []*v1alpha1.Snapshot{snapshotOf(a.partition), snapshotOf(a.volume)}
	create(t, a.attachment, a.snapshots[0], a.snapshots[1])
	alter(t, a.attachment, func(a *v1alpha1.NVMeVolumeAttachment) {
		a.Status.Filesystem = &v1alpha1.FilesystemStatus{Type: v1alpha1.Ext4, UUID: firstUID, FormattedAt: new(metav1.Now())}
	})
	return a
}

// seenByB has node b report the drive and the pool of node a.
func seenByB(t *testing.T) {
	pool(t, "b", taken(t, 10))
	create(t, device("b", "b", "a", 8))
}

func move(ctx context.Context, c client.Client) error {
	m, err := cluster(c, time.Now()).PlanMove(ctx, "a")
	if err != nil {
		return err
	}
	return cluster(c, time.Now()).Move(ctx, m)
}

func keepAlive(t *testing.T, nodes ...string) {
	for _, node := range nodes {
		l := lease(node, time.Now().Add(time.Hour))
		if err := server.client.Patch(t.Context(), l, client.Merge); err != nil {
			t.Fatal(err)
		}
	}
}

func TestVolumesFollowARenamedNode(t *testing.T) {
	atEachWrite(t, move, func(t *testing.T) func(context.Context) error {
		a := fillNodeA(t)
		remove(t, lease("a", time.Now()))
		seenByB(t)
		keepAlive(t, "b")
		imported := importedVolume()
		return all(
			placedOn(a.partition, "b"), placedInPool(a.volume, "b"), placedInPool(imported, "b"), gone(a.attachment), gone(device("a", "a", "a", 8)),
			bound(a.claim, metav1.ConditionTrue, v1alpha1.ReasonBound, "in node b"), freeIs("b", 6),
			func(ctx context.Context) error {
				s, err := admin.Read(ctx, server.client)
				switch {
				case err != nil:
				case slices.ContainsFunc(s.Volumes, func(v v1alpha1.Slice) bool { return v1alpha1.Moving(v) }), a.partition.Status.Filesystem == nil:
					err = fmt.Errorf("a volume is still moving, or has lost its format record: %+v", a.partition)
				case s.Snapshots[0].Spec.NodeName+s.Snapshots[1].Spec.NodeName+s.Imports[0].Spec.OwnerNode != "bbb":
					err = fmt.Errorf("not all of %+v and %+v have moved", s.Snapshots, s.Imports)
				case s.Owner("a") != nil && len(s.Owner("a").Spec.AuthoritativePoolGUIDs) > 0, len(s.Owner("b").Status.Reservations) != 1:
					err = fmt.Errorf("the StorageNodes are %+v", s.Owners)
				}
				return err
			})
	})
}

func TestAMoveWaitsForTheNodeThatAnswers(t *testing.T) {
	start(t)
	a := fillNodeA(t)
	seenByB(t)
	keepAlive(t, "a", "b")
	refused := func(says string) {
		t.Helper()
		if err := move(t.Context(), server.client); err == nil || !strings.Contains(err.Error(), says) {
			t.Fatalf("error %v, want one about %q", err, says)
		}
		if get(t, a.partition); v1alpha1.Moving(a.partition) {
			t.Fatal("a refused move has begun")
		}
	}
	refused("drive a: node a does not report it missing")
	alter(t, device("a", "a", "a", 8), lose)
	refused("pool " + string(poolGUID) + ": node a does not report it missing")
	alter(t, &v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, func(n *v1alpha1.StorageNode) { n.Status.MissingPools = n.Spec.AuthoritativePoolGUIDs })

	done := make(chan error, 1)
	go func() { done <- move(t.Context(), server.client) }()
	eventually(t, "ask for the fence", func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(a.attachment), a.attachment); err != nil || !v1alpha1.Deleting(a.attachment) {
			return errors.Join(err, errors.New("the attachment is not being deleted"))
		}
		return nil
	})
	dropFinalizers(t, a.attachment)
	for _, v := range []v1alpha1.Slice{a.partition, a.volume, importedVolume()} {
		alter(t, v, func(v v1alpha1.Slice) {
			if v.GetTargetNode() != "a" {
				t.Errorf("%s has moved while it was exported", v.GetName())
			}
			v.SetConditions([]metav1.Condition{condition(v1alpha1.ConditionExported, metav1.ConditionFalse, v1alpha1.ReasonMoving, "")})
		})
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	eventually(t, "move", all(placedOn(a.partition, "b"), bound(a.claim, metav1.ConditionTrue, v1alpha1.ReasonBound, "in node b")))
}

// watchful fails a deletion that an agent would carry out.
type watchful struct{ client.Client }

func (c watchful) Delete(ctx context.Context, o client.Object, opts ...client.DeleteOption) error {
	if now := o.DeepCopyObject().(client.Object); c.Get(ctx, client.ObjectKeyFromObject(o), now) == nil && slices.Contains(now.GetFinalizers(), v1alpha1.SliceFinalizer) {
		return errors.New(o.GetName() + " is deleted with its finalizer")
	}
	return c.Client.Delete(ctx, o, opts...)
}

func TestAnAbandonedNodeLeavesNoObject(t *testing.T) {
	abandon := func(ctx context.Context, c client.Client) error {
		return cluster(watchful{c}, time.Now().Add(time.Hour)).Abandon(ctx, "a")
	}
	atEachWrite(t, abandon, func(t *testing.T) func(context.Context) error {
		a := fillNodeA(t)
		other := readyDrive(t, "other", 8)
		keepAlive(t, "a")
		if err := cluster(server.client, time.Now()).Abandon(t.Context(), "a"); err == nil || !strings.Contains(err.Error(), "renews its Lease") {
			t.Fatalf("a node that answers is abandoned: %v", err)
		}
		if err := server.client.Patch(t.Context(), lease("a", time.Now()), client.Merge); err != nil {
			t.Fatal(err)
		}
		return all(
			gone(a.claim), gone(a.partition), gone(a.volume), gone(a.attachment), gone(a.snapshots[0]), gone(a.snapshots[1]), gone(volumeImport("i")), gone(importedVolume()),
			gone(device("a", "a", "a", 8)), gone(storageNode("a")), gone(&v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: "a"}}), gone(lease("a", time.Now())),
			bound(other, metav1.ConditionTrue, v1alpha1.ReasonBound))
	})
}

func TestOrphansAreCountedAndRecoveredOnce(t *testing.T) {
	recoverAll := func(ctx context.Context, c client.Client) error {
		plan, err := recovery.Find(ctx, c, recovery.Options{Namespace: namespace, ClaimNamespace: "default", Transport: "tcp"})
		if err != nil {
			return err
		}
		items, _ := plan.Choose(nil)
		return recovery.Recover(ctx, c, items)
	}
	atEachWrite(t, recoverAll, func(t *testing.T) func(context.Context) error {
		readyDrive(t, "a", 8)
		lost, old := partition("lost", 2), identity.ExternalID("unknown")
		lost.UID = firstUID
		alter(t, device("a", "a", "a", 8), func(d *v1alpha1.NVMeDevice) {
			d.Status.OrphanedCapacity, d.Status.Orphans = 3*unit, []v1alpha1.Orphan{
				{Name: medium.Name(lost), ID: "1", Backend: "gpt", Size: 2 * unit, Label: medium.LabelOf(lost).String()},
				{Name: old, ID: "2", Backend: "gpt", Size: unit, Filesystem: "xfs"},
			}
		})
		eventually(t, "count the orphans", freeIs("a", 5))
		return all(hasHandle(lost, firstUID), freeIs("a", 2), func(ctx context.Context) error {
			s, err := admin.Read(ctx, server.client)
			if err == nil && (len(s.Volumes) != 2 || len(s.PersistentVolumes) != 2 || medium.Name(s.Volumes[1]) != old || s.PersistentVolume(v1alpha1.HandleOf(s.Volumes[1])) == nil) {
				err = fmt.Errorf("there are %+v and %+v", s.Volumes, s.PersistentVolumes)
			}
			return err
		})
	})
}
