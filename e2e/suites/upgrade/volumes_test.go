package upgrade

import (
	"context"
	"fmt"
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
	accessMode corev1.PersistentVolumeAccessMode
	// snapshot: one is taken by the released version, and restored by the checkout.
	snapshot bool
}

func (k kind) class() string { return namespace + "-" + k.name }

// kinds begin with one kind of partition for each drive.
var kinds = []kind{
	{name: "ext4", parameters: map[string]string{"transport": "tcp", "csi.storage.k8s.io/fstype": "ext4"}},
	{name: "xfs", parameters: map[string]string{"transport": "rdma", "csi.storage.k8s.io/fstype": "xfs"}},
	{name: "raw", parameters: map[string]string{"transport": "tcp"}, block: true},
	{name: "zvol", parameters: map[string]string{"target-backend": "zfs", "transport": "tcp", "csi.storage.k8s.io/fstype": "ext4"}, snapshot: true},
	{name: "nfs", parameters: map[string]string{"target-backend": "zfs", "transport": "nfs"}, accessMode: corev1.ReadWriteMany},
}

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

func newSet(name, from, to string) set {
	var s set
	for _, k := range kinds {
		s = append(s, &volume{kind: k, claim: name + "-" + k.name, from: from, to: to})
	}
	return s
}

// create puts each partition of the set on a drive of its own, so that the space behind it is free.
// Placement alone skips a drive that is unusable for a moment.
func (w *world) create(t *testing.T, s set) {
	ctx, drives := t.Context(), layout.Drives()
	for i, v := range s[:len(drives)] {
		for j, drive := range drives {
			suite.Must(t, w.Cordon(ctx, drive, j != i))
		}
		suite.Must(t, w.provision(ctx, v, nil))
	}
	for _, drive := range drives {
		suite.Must(t, w.Cordon(ctx, drive, false))
	}
	together(t, s[len(drives):], func(ctx context.Context, v *volume) error { return w.provision(ctx, v, nil) })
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
