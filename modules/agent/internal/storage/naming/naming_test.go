package naming

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects/objectstest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var slotA, slotB, slotOfOldNode = identity.SlotSerial("n", "a", 1), identity.SlotSerial("n", "b", 1), identity.SlotSerial("old", "a", 1)

func table(serial string) Layout {
	return Layout{LayoutID: inventory.LayoutID{DiskGUID: identity.DiskGUID(serial)}}
}

func emptyTable(serial string) Layout { return Layout{LayoutID: table(serial).LayoutID, Empty: true} }

func group(serial string) Layout {
	return Layout{LayoutID: inventory.LayoutID{PhysicalVolumeUUID: identity.PhysicalVolumeUUID(serial)}}
}

// unique is a drive under the serial number of its hardware.
func unique(slot, serial string, l Layout) *candidate {
	d := inventory.Drive{Serial: serial, PCIAddress: slot, Dev: inventory.DevNum{Minor: uint32(slot[0])}, State: inventory.StateLive}
	return &candidate{Detected: inventory.Detected{Drive: d, Unshared: serial}, layout: l}
}

// shared is a drive whose serial number X is in --shared-serials.
func shared(slot string, l Layout) *candidate {
	c := unique(slot, "X", l)
	c.Serial = identity.SlotSerial("n", slot, 1)
	return c
}

func claimed(slot, serial, detected string) v1alpha1.NVMeDevice {
	return v1alpha1.NVMeDevice{
		ObjectMeta: metav1.ObjectMeta{Name: serial},
		Spec:       v1alpha1.NVMeDeviceSpec{PCIAddress: slot, SerialNumber: serial, DetectedSerialNumber: detected},
		Status:     v1alpha1.NVMeDeviceStatus{ClaimRef: &v1alpha1.ObjectReference{}},
	}
}

func TestDrivesKeepTheSerialNumbersOfTheirVolumes(t *testing.T) {
	type (
		drives  = []*candidate
		devices = []v1alpha1.NVMeDevice
		serials = []string
	)
	blank, adopted := Layout{}, table(slotOfOldNode).adoptedSerial()
	pulled := claimed("a", slotA, "")
	pulled.Status.Tally.Count, pulled.Status.Conditions = 1, []metav1.Condition{
		{Type: v1alpha1.ConditionHardwareAvailable, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNotFound},
	}
	pulled.Status.ActiveBackend = v1alpha1.ActiveBackendKernel
	copied := v1alpha1.NVMeDevice{Spec: v1alpha1.NVMeDeviceSpec{SerialNumber: slotB, CopyOf: slotA}}
	for name, c := range map[string]struct {
		drives       drives
		devices      devices
		claims, want serials
	}{
		"the serial number becomes shared":         {drives{shared("a", table("X")), shared("b", blank)}, devices{claimed("a", "X", "")}, nil, serials{"X", slotB}},
		"the same for a blank claimed drive":       {drives{shared("a", blank), shared("b", blank)}, devices{claimed("b", "X", "")}, nil, serials{slotA, "X"}},
		"the same without objects":                 {drives{shared("a", group("X"))}, nil, nil, serials{"X"}},
		"the same with SPDK":                       {drives{shared("a", Layout{Store: "lvs_X"})}, nil, nil, serials{"X"}},
		"an empty table leaves it to another node": {drives{shared("a", emptyTable("X"))}, nil, serials{"X"}, serials{slotA}},
		"it is no longer shared":                   {drives{unique("a", "X", group(slotA))}, devices{claimed("a", slotA, "")}, nil, serials{slotA}},
		"the node is renamed":                      {drives{shared("a", table(slotOfOldNode))}, nil, serials{slotOfOldNode}, serials{slotOfOldNode}},
		"two drives swap slots":                    {drives{shared("a", table(slotB)), shared("b", group(slotA))}, devices{claimed("a", slotA, ""), claimed("b", slotB, "")}, nil, serials{slotB, slotA}},
		"a new drive is in the old slot":           {drives{shared("a", blank), shared("b", table(slotA))}, devices{claimed("a", slotA, "")}, nil, serials{identity.DiskSerial(slotA), slotA}},
		"a moved drive loses its last volume":      {drives{shared("a", blank), shared("b", blank)}, devices{claimed("b", slotA, slotB)}, nil, serials{identity.DiskSerial(slotA), slotA}},
		"the slot of a pulled drive is filled":     {drives{shared("a", blank)}, devices{pulled}, nil, serials{identity.DiskSerial(slotA)}},
		"the same after a move to another node":    {drives{shared("a", blank)}, nil, serials{slotA}, serials{identity.DiskSerial(slotA)}},
		"a local SSD is erased by a restart":       {drives{shared("a", blank)}, devices{claimed("a", slotA, "")}, nil, serials{slotA}},
		"a known copy outlives its original":       {drives{shared("b", table(slotA))}, devices{pulled, copied}, nil, serials{slotB}},
		"other hardware gets no claim":             {drives{unique("a", "Y", blank)}, devices{claimed("a", "X", slotA)}, nil, serials{"Y"}},
		"nobody remembers the name":                {drives{shared("a", table(slotOfOldNode))}, nil, nil, serials{adopted}},
		"the old claim comes after recovery":       {drives{shared("a", table(slotOfOldNode))}, nil, serials{slotOfOldNode, adopted}, serials{adopted}},
		"a copy beside its original":               {drives{shared("a", table(slotB)), shared("b", table(slotB))}, devices{claimed("b", slotB, "")}, nil, serials{slotA, slotB}},
		"a copy on other hardware":                 {drives{unique("a", "Y", table("X"))}, devices{claimed("a", "X", "")}, serials{"X"}, serials{"Y"}},
		"a claimed drive is overwritten":           {drives{unique("a", "Y", table("X"))}, devices{claimed("a", "Y", "")}, nil, serials{"Y"}},
	} {
		elsewhere := claims{}
		for _, serial := range c.claims {
			elsewhere[serial] = true
		}
		node{drives: c.drives, devices: c.devices, claims: func() (claims, error) { return elsewhere, nil }}.nameAll()
		var got serials
		for _, d := range c.drives {
			got = append(got, d.name.Serial)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

type unreachable struct{ client.Reader }

func (unreachable) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return errors.New("no route")
}

func TestOnlyAnUnknownLayoutNeedsTheAPIServer(t *testing.T) {
	layouts := map[string]Layout{slotA: table("X"), slotB: table(slotOfOldNode)}
	n := &Namer{
		Cache: objectstest.NewAPI(t, new(claimed("a", "X", ""))), Live: unreachable{},
		Read: func(d inventory.Drive) (Layout, error) { return layouts[d.Serial], nil },
	}
	got := n.Name(t.Context(), []inventory.Detected{shared("a", Layout{}).Detected, shared("b", Layout{}).Detected})
	if got[0] != (inventory.Name{Serial: "X"}) || got[1].Err == nil {
		t.Errorf("got %+v", got)
	}
}

func TestACopyDoesNotDisplaceADriveThatWasBlankAtTheLastScan(t *testing.T) {
	api, layout := objectstest.NewAPI(t, new(claimed("a", slotA, ""))), Layout{}
	n := &Namer{Cache: api, Live: api, Read: func(inventory.Drive) (Layout, error) { return layout, nil }}
	drives := []inventory.Detected{shared("a", layout).Detected, shared("b", layout).Detected}
	n.Name(t.Context(), drives[:1])
	layout = table(slotA)
	if got := n.Name(t.Context(), drives); !slices.Equal(got, []inventory.Name{{Serial: slotA}, {Serial: slotB, CopyOf: slotA}}) {
		t.Errorf("got %+v", got)
	}
}

func TestADriveThatHangsDelaysOneScan(t *testing.T) {
	api := objectstest.NewAPI(t)
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int32
		answer, layout := make(chan struct{}), group(slotOfOldNode)
		n := &Namer{Cache: api, Live: api, Read: func(inventory.Drive) (Layout, error) {
			reads.Add(1)
			<-answer
			return layout, nil
		}}
		drives, began := []inventory.Detected{shared("a", Layout{}).Detected}, time.Now()
		n.Name(t.Context(), drives)
		<-time.After(maxAge)
		if n.Name(t.Context(), drives); time.Since(began) != patience+maxAge || reads.Load() != 1 {
			t.Errorf("two scans took %s, and made %d reads", time.Since(began)-maxAge, reads.Load())
		}
		close(answer)
		synctest.Wait()
		got := n.Name(t.Context(), drives)[0]
		if d := (inventory.Drive{Serial: got.Serial, Adopted: got.Adopted}); d.VolumeGroup() != identity.VolumeGroup(slotOfOldNode) {
			t.Errorf("the drive is %+v, with volume group %s", got, d.VolumeGroup())
		}
	})
}

func TestTablesOfReleasedCommitsAreRecognizedUnderAnyName(t *testing.T) {
	const serial = "DISTORT0001"
	archives, _ := filepath.Glob("../gpt/testdata/released/*/drives.tar.gz")
	if len(archives) == 0 {
		t.Fatal("no fixtures")
	}
	for _, archive := range archives {
		dir := t.TempDir()
		unpacked := exec.CommandContext(t.Context(), "tar", "-C", dir, "-xzf", archive, serial).Run()
		info, err := os.Stat(filepath.Join(dir, serial))
		if err != nil {
			t.Fatal(unpacked, err)
		}
		got, err := ReadLayout(inventory.Drive{Serial: "OTHER", Path: filepath.Join(dir, serial), SizeBytes: info.Size(), BlockBytes: 512})
		if err != nil || got != table(serial) {
			t.Errorf("%s: got %+v, %v", archive, got, err)
		}
	}
}
