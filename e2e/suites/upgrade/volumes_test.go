package upgrade

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Sizes of a volume, in MiB; xfs needs 300.
const sizeMiB, expandedMiB = 320, 448

// kind is a kind of volume.
type kind struct {
	name       string
	parameters map[string]string
	block      bool
	// drive is the number of its drive, from 1; 0 means the pool.
	drive      int
	accessMode corev1.PersistentVolumeAccessMode
	// snapshot: one is taken by the released version, and restored by the checkout.
	snapshot bool
}

func (k kind) class() string { return namespace + "-" + k.name }

const (
	// firstVersion has no LVM, LUKS or authentication.
	firstVersion = "v0.0.1"
	secretName   = "luks"
)

func with(class, more map[string]string) map[string]string {
	maps.Copy(class, more)
	return class
}

var (
	onPool = []kind{
		{name: "zvol", parameters: suite.Zvol.Class("tcp", "ext4"), snapshot: true},
		{name: "nfs", parameters: suite.Dataset.Class("", ""), accessMode: corev1.ReadWriteMany},
	}
	// A set has at most one partition on a drive, so that the space behind it is free.
	firstKinds = append([]kind{
		{name: "ext4", drive: 1, parameters: suite.Partition.Class("tcp", "ext4")},
		{name: "xfs", drive: 2, parameters: suite.Partition.Class("rdma", "xfs")},
		{name: "raw", drive: 3, parameters: suite.Partition.Class("tcp", ""), block: true},
	}, onPool...)
	kinds = append([]kind{
		{name: "ext4", drive: 1, parameters: suite.Partition.Class("tcp", "ext4")},
		{name: "xfs", drive: 2, parameters: with(suite.LVM.Class("rdma", "xfs"), map[string]string{"authentication": "required"})},
		{name: "raw", drive: 2, parameters: suite.LVM.Class("tcp", ""), block: true},
		{name: "luks", drive: 3, snapshot: true, parameters: with(suite.Thin.Class("tcp", "ext4"), map[string]string{
			"encrypted": "true", "csi.storage.k8s.io/node-stage-secret-name": secretName, "csi.storage.k8s.io/node-stage-secret-namespace": namespace,
		})},
	}, onPool...)
)

// volume is a claim, and the pod of the same name that writes it.
type volume struct {
	kind
	claim string
	// from is the node of its pod under the released version, to the one that it moves to.
	from, to string
	// inSnapshot is a record that was acknowledged before the snapshot was taken.
	inSnapshot int
}

func (v *volume) String() string { return v.claim }

// set has a volume of each kind.
type set []*volume

func (w *world) newSet(name, from, to string) set {
	var s set
	for _, k := range w.kinds {
		s = append(s, &volume{kind: k, claim: name + "-" + k.name, from: from, to: to})
	}
	return s
}

// create puts each volume on the drive of its kind. Placement alone would take any blank one.
func (w *world) create(t *testing.T, s set) {
	ctx := t.Context()
	for _, v := range s {
		for i, drive := range layout.Drives() {
			suite.Must(t, w.Cordon(ctx, drive, v.drive != 0 && v.drive != i+1))
		}
		suite.Must(t, w.provision(ctx, v, nil))
	}
}

func (w *world) provision(ctx context.Context, v *volume, from *corev1.TypedLocalObjectReference) error {
	err := w.CreateClaim(ctx, flow.Claim{Name: v.claim, Class: v.class(), Size: mebibytes(sizeMiB), Block: v.block, AccessMode: v.accessMode, From: from})
	if err != nil {
		return err
	}
	return w.WaitClaimBound(ctx, v.claim)
}

func (w *world) snapshot(t *testing.T, sets ...set) {
	for _, v := range slices.Concat(sets...) {
		if !v.snapshot {
			continue
		}
		written, err := w.writesOn(t.Context(), v)
		suite.Must(t, err)
		v.inSnapshot = written.last
		_, err = w.TakeSnapshot(t.Context(), v.claim, snapshotClass, v.claim)
		suite.Must(t, err)
	}
}

// useUp takes old volumes through the rest of their lives.
func (w *world) useUp(t *testing.T, s set, keys bool) {
	together(t, s, w.move)
	w.mustHaveKeys(t, keys)
	together(t, s, w.expand)
	together(t, s, func(ctx context.Context, v *volume) error {
		if v.snapshot {
			if err := w.restore(ctx, v); err != nil {
				return err
			}
		}
		return w.remove(ctx, v)
	})
}

// mustHaveKeys checks that every attachment over NVMe-oF has keys, or that none has.
func (w *world) mustHaveKeys(t *testing.T, want bool) {
	t.Helper()
	all := &v1alpha1.NVMeVolumeAttachmentList{}
	suite.Must(t, w.Client().List(t.Context(), all))
	for _, a := range all.Items {
		if keys := a.Status.TargetPublicKey != ""; len(a.Spec.ClientAddresses) == 0 && keys != want {
			t.Errorf("the attachment of %s has keys: %t; %s", a.Spec.VolumeRef.Name, keys, flow.Conditions(a.Status.Conditions))
		}
	}
}

// move starts the writer on another node, where it must find what was acknowledged.
func (w *world) move(ctx context.Context, v *volume) error {
	before, err := w.writesOn(ctx, v)
	if err != nil {
		return err
	}
	if err := w.DeletePod(ctx, v.claim); err != nil {
		return err
	}
	if err := w.WaitDetached(ctx, v.claim); err != nil {
		return err
	}
	return w.startWriter(ctx, v, v.to, before.last)
}

func (w *world) expand(ctx context.Context, v *volume) error {
	before, err := w.capacityMiB(ctx, v)
	if err != nil {
		return err
	}
	if err := w.GrowClaim(ctx, v.claim, mebibytes(expandedMiB)); err != nil {
		return err
	}
	after, err := w.capacityMiB(ctx, v)
	if err != nil {
		return err
	}
	// A filesystem keeps some of the space for its tables.
	if least := (expandedMiB - sizeMiB) * 3 / 4; after-before < least {
		return fmt.Errorf("the pod sees %d MiB and saw %d, want at least %d more", after, before, least)
	}
	_, err = w.writesOn(ctx, v)
	return err
}

// capacityMiB is the size that the volume's pod sees.
func (w *world) capacityMiB(ctx context.Context, v *volume) (int, error) {
	if !v.block {
		return w.FilesystemMiB(ctx, v.claim)
	}
	out, err := w.Exec(ctx, v.claim, "blockdev", "--getsize64", flow.DevicePath)
	if err != nil {
		return 0, err
	}
	size, err := strconv.Atoi(strings.TrimSpace(out))
	return size >> 20, err
}

// restore reads the volume's snapshot through a new volume, and deletes both.
func (w *world) restore(ctx context.Context, v *volume) error {
	restored := &volume{kind: v.kind, claim: v.claim + "-restored"}
	if err := w.provision(ctx, restored, flow.FromSnapshot(v.claim)); err != nil {
		return err
	}
	if err := w.startWriter(ctx, restored, v.from, v.inSnapshot); err != nil {
		return err
	}
	if err := w.remove(ctx, restored); err != nil {
		return err
	}
	return w.DeleteSnapshot(ctx, v.claim)
}

func (w *world) remove(ctx context.Context, v *volume) error {
	if _, err := w.writesOn(ctx, v); err != nil {
		return err
	}
	if err := w.DeletePod(ctx, v.claim); err != nil {
		return err
	}
	return w.DeleteClaim(ctx, v.claim)
}

func mebibytes(n int) string { return strconv.Itoa(n) + "Mi" }
