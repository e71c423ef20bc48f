package wipe_test

import (
	"context"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/controller/wipe"
	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects/objectstest"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/naming"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

// host has one drive with a filesystem. Only wipefs changes it.
type host struct {
	inventory.Drives
	found  media.Finding
	uses   []inventory.Use
	others []inventory.Drive
	wipes  int
	// layoutOf is the serial number that DISTORT has written a table for, and exported the device of the one export.
	layoutOf, exported string
}

var numbers = map[string]inventory.DevNum{"nvme0n1": {Major: 259}, "nvme0n1p1": {Major: 259, Minor: 1}, "nvme1n1": {Major: 259, Minor: 2}}

type writer struct{ blockdev.Writer }

func (*host) Writer(string) (blockdev.Writer, error)       { return writer{}, nil }
func (*host) Number(path string) (inventory.DevNum, error) { return numbers[path], nil }

func (h *host) List(context.Context) ([]nvmeof.State, error) {
	return []nvmeof.State{{Namespaces: []nvmeof.NamespaceState{{Namespace: nvmeof.Namespace{DevicePath: h.exported}}}}}, nil
}

func (h *host) layout(inventory.Drive) (naming.Layout, error) {
	return naming.Layout{LayoutID: inventory.LayoutID{DiskGUID: identity.DiskGUID(h.layoutOf)}}, nil
}

func (h *host) Scan(context.Context) inventory.Scan {
	return inventory.Scan{Drives: append(h.others, inventory.Drive{Serial: "S", Name: "nvme0n1", Dev: numbers["nvme0n1"], State: inventory.StateLive})}
}

func (*host) Partitions(string, ...int) ([]inventory.Partition, error) {
	return []inventory.Partition{{Name: "nvme0n1p1", Dev: numbers["nvme0n1p1"]}}, nil
}
func (h *host) UsesNow(string) ([]inventory.Use, error)              { return h.uses, nil }
func (h *host) Probe(context.Context, inventory.Drive) media.Finding { return h.found }
func (writer) Zero(context.Context, int64, int64) error              { return nil }
func (writer) Close() error                                          { return nil }

func (h *host) Run(context.Context, command.Cmd) (command.Result, error) {
	h.found, h.wipes = media.Finding{Verdict: media.Blank}, h.wipes+1
	return command.Result{}, nil
}

func TestOnlyWhatWasShownIsWipedOnce(t *testing.T) {
	for says, change := range map[string]func(*host, *v1alpha1.NVMeDevice){
		v1alpha1.WipeDone: func(*host, *v1alpha1.NVMeDevice) {},
		"is claimed":      func(_ *host, d *v1alpha1.NVMeDevice) { d.Status.ClaimRef = &v1alpha1.ObjectReference{Name: "c"} },
		"is in use":       func(h *host, _ *v1alpha1.NVMeDevice) { h.uses = []inventory.Use{{Kind: inventory.UsedExclusively}} },
		"shown: xfs":      func(h *host, _ *v1alpha1.NVMeDevice) { h.found.Message = "xfs" },
		"shown: ext4":     func(h *host, _ *v1alpha1.NVMeDevice) { h.found.Verdict = media.VolumeGroup },
		"not unique":      func(h *host, _ *v1alpha1.NVMeDevice) { h.others = []inventory.Drive{{Serial: "S"}} },
		"of its own":      func(h *host, _ *v1alpha1.NVMeDevice) { h.others = []inventory.Drive{{Name: "nvme0n1p1"}} },
		"n1 is exported":  func(h *host, _ *v1alpha1.NVMeDevice) { h.exported = "nvme0n1" },
		"p1 is exported":  func(h *host, _ *v1alpha1.NVMeDevice) { h.exported = "nvme0n1p1" },
		"refers to that":  func(h *host, _ *v1alpha1.NVMeDevice) { h.layoutOf = "OLD" },
	} {
		h := &host{found: media.Finding{Verdict: media.Foreign, Message: "ext4"}, layoutOf: "UNUSED", exported: "nvme1n1"}
		d := &v1alpha1.NVMeDevice{ObjectMeta: metav1.ObjectMeta{Name: "d", Annotations: map[string]string{v1alpha1.WipeAnnotation: "ext4"}}, Spec: v1alpha1.NVMeDeviceSpec{SerialNumber: "S"}}
		change(h, d)
		elsewhere := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Name: "v"}, Spec: v1alpha1.NVMePartitionSpec{NodeName: "old", ParentDeviceSerialNumber: "OLD"}}
		r := wipe.Reconciler{
			Client: objectstest.NewAPI(t, d), Live: objectstest.NewAPI(t, elsewhere),
			Wiper: wipe.Wiper{Drives: h, Prober: h, Runner: h, Blocks: h, Target: h, Layout: h.layout},
		}
		if err := r.Client.Get(t.Context(), client.ObjectKeyFromObject(d), d); err != nil {
			t.Fatal(err)
		}
		// The second call has the object from a cache that is behind, and the drive has the same content again.
		found := h.found
		for _, cached := range []*v1alpha1.NVMeDevice{d, d.DeepCopy()} {
			if _, err := r.Reconcile(t.Context(), cached); err != nil {
				t.Fatal(err)
			}
			h.found = found
		}
		if !strings.Contains(d.Annotations[v1alpha1.WipeResultAnnotation], says) || h.wipes > 1 || (h.wipes == 1) != (says == v1alpha1.WipeDone) {
			t.Errorf("%s: %d wipes, and the annotations %v", says, h.wipes, d.Annotations)
		}
	}
}
