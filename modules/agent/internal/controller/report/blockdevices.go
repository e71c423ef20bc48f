package report

import (
	"cmp"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// blockDevicesCondition is condition BlockDevicesAccepted. A refused device has no NVMeDevice.
func (r *Reporter) blockDevicesCondition(named []inventory.BlockDevice) metav1.Condition {
	var refused, found, absent []string
	for _, d := range named {
		switch refusal := r.refusal(d); {
		case refusal != "":
			refused = append(refused, fmt.Sprintf("--block-devices %q: %s", d.Path, refusal))
		case d.Name == "":
			absent = append(absent, d.Path+" is not on this node")
		default:
			found = append(found, d.Path+" is "+d.Name)
		}
	}
	c := metav1.Condition{Type: v1alpha1.ConditionBlockDevicesAccepted, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonBlockDevicesAccepted}
	lines := append(found, absent...)
	if len(refused) > 0 {
		c.Status, c.Reason, lines = metav1.ConditionFalse, v1alpha1.ReasonBlockDeviceRefused, refused
	}
	c.Message = reconcileutil.Truncate(strings.Join(lines, "; "), reconcileutil.MaxMessage)
	return c
}

// refusal adds to the inventory's rules that the host must not use the device.
func (r *Reporter) refusal(d inventory.BlockDevice) string {
	if d.Refusal != "" || d.Name == "" {
		return d.Refusal
	}
	uses, err := r.Hardware.Uses(d.Name)
	switch {
	case err != nil:
		return "cannot be read: " + err.Error()
	case len(uses) > 0:
		return uses[0].String() + "; must not be used by the node"
	}
	return ""
}

// skipped lists what a scan has seen and cannot use.
func (r *Reporter) skipped(scan inventory.Scan) (all []v1alpha1.SkippedDrive) {
	add := func(name, serial, reason string) {
		const limit = 64 // of the API
		if reason != "" && len(all) < limit {
			all = append(all, v1alpha1.SkippedDrive{Name: name, SerialNumber: serial, Reason: reconcileutil.Truncate(reason, reconcileutil.MaxMessage)})
		}
	}
	for _, d := range scan.Drives {
		if _, probed := r.probes[d.Serial]; !probed {
			add(d.Name, d.Serial, r.refusal(inventory.BlockDevice{Name: d.Name}))
		}
	}
	for _, d := range scan.Denied {
		add(cmp.Or(d.Name, d.Controller), d.Serial, "it is on the deny-list")
	}
	for _, d := range scan.BlockDevices {
		add(d.Path, "", d.Refusal)
	}
	for _, p := range scan.Problems {
		add(p.Subject, p.Serial, p.Message)
	}
	return all
}
