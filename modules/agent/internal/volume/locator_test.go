package volume_test

import (
	"errors"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/instant"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/agent/internal/volume/volumetest"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func carved(t *testing.T, l *volume.Locator, d inventory.Drive, uid types.UID) *v1alpha1.NVMePartition {
	t.Helper()
	p := &v1alpha1.NVMePartition{
		ObjectMeta: metav1.ObjectMeta{UID: uid}, Spec: v1alpha1.NVMePartitionSpec{Size: capacity.Unit, ParentDeviceSerialNumber: d.Serial},
	}
	if _, err := l.Make(t.Context(), p, d); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestADeletionCastsNoDoubtOnTheOtherSlicesOfTheDrive(t *testing.T) {
	node := instant.New(1, 1<<30)
	l, drive := volume.NewLocator(node, node), node.Scan(t.Context()).Drives[0]
	goes, stays := carved(t, l, drive, "goes"), carved(t, l, drive, "stays")
	if err := l.Delete(t.Context(), goes, drive); err != nil {
		t.Fatal(err)
	}
	carved(t, l, drive, "in its place")
	device := l.Survey(t.Context())
	if _, err := device(stays); err != nil {
		t.Error(err)
	}
	if path, err := device(goes); err == nil {
		t.Errorf("the deleted slice is found at %s", path)
	}
}

func TestProgramsOfASliceAreCounted(t *testing.T) {
	node := volumetest.NewNode("storage-0", "S1", 1<<30)
	d := node.Drive
	l, before := volume.NewLocator(node, d.Manager(t)), 0
	ran := func() string {
		var names []string
		for _, c := range d.Runner().Calls()[before:] {
			names = append(names, c.Name)
		}
		before += len(names)
		return strings.Join(names, " ")
	}
	first := carved(t, l, d.Inventory(), "first")
	ran()
	p := carved(t, l, d.Inventory(), "second")
	if got, want := ran(), "blkid wipefs sfdisk sfdisk sfdisk sfdisk partx"; got != want {
		t.Errorf("making it ran %q, want %q", got, want)
	}
	if err := l.Delete(t.Context(), p, d.Inventory()); err != nil {
		t.Fatal(err)
	}
	if got, want := ran(), "blkid wipefs sfdisk partx sfdisk sfdisk sfdisk"; got != want {
		t.Errorf("deleting it ran %q, want %q", got, want)
	}
	_, err := l.Find(t.Context(), first, d.Inventory())
	if got := ran(); err != nil || got != "" {
		t.Errorf("finding its sibling ran %q, want nothing: %v", got, err)
	}
}

func TestADoubtedSliceIsBrokenOnlyWhenItsTableSaysSo(t *testing.T) {
	node := volumetest.NewNode("storage-0", "S1", 1<<30)
	l, drive := volume.NewLocator(node, node.Boot(t, nil).Manager), node.Scan(t.Context()).Drives[0]
	p := carved(t, l, drive, "doubted")
	l.Doubt(drive.Serial)
	if _, err := l.Survey(t.Context())(p); err != nil {
		t.Errorf("before the table is read again: %v", err)
	}

	node.Drive.Export(1) // so that the kernel keeps what the table loses
	node.Drive.SetGPT(identity.DiskGUID(drive.Serial), 2048, nil)
	if _, err := l.Find(t.Context(), p, drive); !errors.Is(err, volume.ErrSliceMissing) {
		t.Errorf("Find = %v, want ErrSliceMissing", err)
	}
	if path, err := l.Survey(t.Context())(p); err == nil {
		t.Errorf("the lost slice is found at %s", path)
	}
}
