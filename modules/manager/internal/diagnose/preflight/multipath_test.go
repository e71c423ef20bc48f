package preflight_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

func TestDrivesOfMultipathdAreNamedWithOneBlacklist(t *testing.T) {
	taken := func(name, serial, entry string) v1alpha1.SkippedDrive {
		reason := name + " is in use (multipathd) by dm-1; add the line " + entry + " to the blacklist of multipath.conf; must not be used by the node"
		return v1alpha1.SkippedDrive{Name: name, SerialNumber: serial, Reason: reason}
	}
	findings := func(c *preflight.Cluster) []preflight.Finding {
		return slices.DeleteFunc(preflight.Check(c).Findings, func(f preflight.Finding) bool { return f.Check != "multipathd" })
	}
	c := ready()
	skipped := &c.Targets[0].Status.SkippedDrives
	*skipped = []v1alpha1.SkippedDrive{
		{Name: "nvme0n1", SerialNumber: "SN-0", Reason: "nvme0n1 is in use (mount) at /mnt/multipathd; must not be used by the node"},
		// A disk chooses its own identifier, which must not end the quotes of the command.
		taken("sdc", "SN-4", `wwid "^it's$"`),
	}
	if got := findings(c); len(got) > 0 {
		t.Errorf("got %+v, want no finding", got)
	}

	*skipped = append(*skipped, taken("nvme1n1", "SN-1", `devnode "^nvme"`), taken("nvme2n1", "SN-2", `devnode "^nvme"`), taken("sdb", "SN-3", `wwid "^35000c500a1b2c3d4$"`))
	for claimed, want := range map[string]preflight.Result{"SN-0": preflight.Warning, "SN-2": preflight.Failed} {
		c.Devices[0].Spec = v1alpha1.NVMeDeviceSpec{NodeName: "a", SerialNumber: claimed}
		c.Devices[0].Status.ClaimRef = &v1alpha1.ObjectReference{Name: "drive"}
		got := findings(c)
		if len(got) != 1 || got[0].Result != want {
			t.Fatalf("with %s claimed: got %+v, want one finding with the result %s", claimed, got, want)
		}
		if !strings.HasSuffix(got[0].Message, ": SN-1, SN-2, SN-3") {
			t.Errorf("the message does not name the three drives: %s", got[0].Message)
		}
		if blacklist := `'blacklist {' ' devnode "^nvme"' ' wwid "^35000c500a1b2c3d4$"' '}'`; !strings.Contains(got[0].Fix, blacklist) {
			t.Errorf("the fix lacks %s: %s", blacklist, got[0].Fix)
		}
	}
}
