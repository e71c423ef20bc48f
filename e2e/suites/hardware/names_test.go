package hardware

import (
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
)

// inSlots boots the storage node with drives that share a serial number, from slot 15 on.
func (d *drives) inSlots(media ...string) {
	arguments := slices.Clone(d.arguments)
	for i, medium := range media {
		arguments = append(arguments, "-device", "nvme-subsys,id=of-"+medium,
			"-device", fmt.Sprintf("nvme,id=at-%s,serial=TWIN,subsys=of-%[1]s,addr=0x%d", medium, 15+i), "-device", "nvme-ns,bus=at-"+medium+",drive="+medium)
	}
	d.reboot(arguments...)
}

func slot(number int) string {
	return identity.SlotSerial(world.Storage, fmt.Sprintf("0000:00:%d.0", number), 1)
}

func TestADriveKeepsItsVolumesUnderAnotherName(t *testing.T) {
	w := world.Open(t, "e2e-names")
	d := &drives{World: w}
	a, b, c, blank := d.medium("a"), d.medium("b"), d.medium("c"), d.medium("blank")
	d.inSlots(a)
	first := on(w, "TWIN", "first", suite.Partition)
	w.Start(world.NodeA, first)
	sums := map[*world.Volume]string{first: w.Write(first)}

	t.Log("its serial number is declared shared under a pod")
	w.KeepWriting(first)
	w.Configure("agent.sharedSerials={TWIN}")
	awaitField(w, "TWIN", ".spec.detectedSerialNumber", slot(15))
	for _, serial := range []string{"TWIN", slot(15)} {
		if w.Lab.Plugin(t.Context(), io.Discard, "wipe", serial, "--apply") == nil {
			t.Fatalf("%s was wiped", serial)
		}
	}
	d.inSlots(a, b, c)
	w.MustWriteOn(first)
	volumes := []*world.Volume{first, on(w, slot(16), "second", suite.Thin), on(w, slot(17), "third", suite.Partition)}
	for _, v := range volumes[1:] {
		w.Start(world.NodeA, v)
		sums[v] = w.Write(v)
	}
	w.Stop(volumes...)
	check := func(size string) {
		w.Start(world.NodeB, volumes...)
		for v, sum := range sums {
			w.Must(w.GrowClaim(t.Context(), v.Claim, size))
			w.MustHave(v, sum)
		}
		w.Stop(volumes...)
	}

	t.Log("the drives change slots, and a new one takes an old slot")
	d.inSlots(c, blank, b, a)
	check("48Mi")
	awaitState(w, identity.DiskSerial(slot(16)), "Available", "")

	t.Log("the cluster is lost too, and with it the names")
	w.LoseCluster(false)
	d.inSlots(c, blank, b, a)
	w.Must(w.EnsureNamespace(t.Context()))
	w.Claim("TWIN", identity.DiskSerial(identity.PhysicalVolumeUUID(slot(16))), identity.DiskSerial(identity.DiskGUID(slot(17))))
	w.UntilDistort(w.Namespace+"/", len(volumes), "recover")
	w.Distort("recover", "--apply")
	for _, v := range volumes {
		w.Bound(w.Request(flow.Claim{Name: v.Claim, Size: "48Mi"}, suite.Partition.Class("tcp", "ext4")))
		w.Kubectl("patch", "pv", v.Volume, "-p", `{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`)
	}
	check("64Mi")
	w.Finish(volumes...)
	d.reboot()
}
