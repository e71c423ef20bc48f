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
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// host has one drive with a filesystem. Only wipefs changes it.
type host struct {
	inventory.Drives
	blockdev.Writer
	found  media.Finding
	uses   []inventory.Use
	others []inventory.Drive
	wipes  int
}

func (h *host) Scan(context.Context) inventory.Scan {
	return inventory.Scan{Drives: append(h.others, inventory.Drive{Serial: "S", Name: "nvme0n1", State: inventory.StateLive})}
}

func (*host) Partitions(string, ...int) ([]inventory.Partition, error) {
	return []inventory.Partition{{Name: "nvme0n1p1"}}, nil
}
func (h *host) UsesNow(string) ([]inventory.Use, error)              { return h.uses, nil }
func (h *host) Probe(context.Context, inventory.Drive) media.Finding { return h.found }
func (*host) Zero(context.Context, int64, int64) error               { return nil }
func (*host) Close() error                                           { return nil }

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
	} {
		h := &host{found: media.Finding{Verdict: media.Foreign, Message: "ext4"}}
		d := &v1alpha1.NVMeDevice{ObjectMeta: metav1.ObjectMeta{Name: "d", Annotations: map[string]string{v1alpha1.WipeAnnotation: "ext4"}}, Spec: v1alpha1.NVMeDeviceSpec{SerialNumber: "S"}}
		change(h, d)
		r := wipe.Reconciler{Client: objectstest.NewAPI(t, d), Wiper: wipe.Wiper{Drives: h, Prober: h, Runner: h, Open: func(string) (blockdev.Writer, error) { return h, nil }}}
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
