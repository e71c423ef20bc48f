package whatif

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// outages are what pods notice when no current replica is available any more.
var outages = map[Outcome]string{
	Lost:  "for good: the data is on this drive alone",
	Waits: "I/O waits for the replica that is away",
	Stale: "I/O waits until you choose another replica",
}

// RemoveDevice foretells that a drive is taken out for good.
func RemoveDevice(i *gather.Inventory, serial string) (*Plan, error) {
	var devices []*v1alpha1.NVMeDevice
	for j := range i.Devices {
		if i.Devices[j].Spec.SerialNumber == serial {
			devices = append(devices, &i.Devices[j])
		}
	}
	if len(devices) == 0 {
		return nil, fmt.Errorf("drive %q: %w: no NVMeDevice has this serial number", serial, ErrNotFound)
	}
	p := plan(i, "remove-device", serial)
	for _, d := range devices {
		volumes := stored(i, d.Spec.NodeName, serial)
		outcomes := Outcomes(volumes, i.Slices(), i.Mirrors)
		for j, v := range volumes {
			p.affect(i, v, Stored, i.PodsOf(v), withoutReplica(i, v, outages[outcomes[j]]))
			p.Volumes[len(p.Volumes)-1].Outcome = outcomes[j]
		}
		p.Notes = append(p.Notes, Advice(outcomes)...)
		p.release(d, volumes)
		if eligibility.Absent(d) {
			p.Notes = append(p.Notes, fmt.Sprintf("the drive is not in node %s now", d.Spec.NodeName))
		}
	}
	for _, c := range Copies(i, i.Slices(), serial) {
		p.Notes = append(p.Notes, fmt.Sprintf("snapshot %s is on the drive, and %s", cmp.Or(c.Annotations[v1alpha1.RequestedByAnnotation], c.Name), c.Consequence()))
	}
	if len(devices) > 1 {
		p.Notes = append(p.Notes, fmt.Sprintf("%d NVMeDevices have this serial number; all are counted", len(devices)))
	}
	return p.sorted(), nil
}

// release adds what keeps the drive's claim.
func (p *Plan) release(d *v1alpha1.NVMeDevice, volumes []v1alpha1.Slice) {
	ref := d.Status.ClaimRef
	switch {
	case ref == nil && len(volumes) == 0:
		p.Notes = append(p.Notes, fmt.Sprintf("%s is not claimed: nothing keeps it", d.Name))
	case ref != nil && len(volumes) == 0:
		p.Notes = append(p.Notes, fmt.Sprintf("delete NVMeDeviceClaim %s/%s first: nothing delays that", ref.Namespace, ref.Name))
	case ref != nil:
		names := make([]string, 0, len(volumes))
		for _, v := range volumes {
			names = append(names, v.GetName())
		}
		p.refuse("NVMeDeviceClaim "+ref.Namespace+"/"+ref.Name, "is not released while partitions are on the drive: %s", strings.Join(names, ", "))
	}
}
