package preflight_test

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

// problemsOf returns the findings that have not passed, by their object and check.
func problemsOf(c *preflight.Cluster) map[string]preflight.Finding {
	found := map[string]preflight.Finding{}
	for _, f := range preflight.Check(c).Findings {
		if f.Result != preflight.Passed {
			found[f.Object+" "+f.Check] = f
		}
	}
	return found
}

func TestUbuntuIsToldThePackagesOfItsKernel(t *testing.T) {
	for kernel, meta := range map[string]string{
		"6.8.0-45-generic":  "linux-image-extra-virtual",
		"5.15.0-1036-azure": "linux-modules-extra-azure",
		"6.8.0-1015-aws":    "linux-modules-extra-aws",
		"6.8.0-1010-raspi":  "its meta package",
	} {
		c := ready()
		c.Nodes[0].Status.NodeInfo.OSImage = "Ubuntu 24.04.1 LTS"
		c.Nodes[0].Status.NodeInfo.KernelVersion = kernel
		announce(c, "modules,nfsv4")
		withTarget := problemsOf(c)
		announce(c, "modules,nvme-tcp,"+v1alpha1.FeatureNoTarget)
		c.Targets = nil
		for _, f := range []preflight.Finding{withTarget["node/a modules"], withTarget["storageclass/fast modules"], problemsOf(c)["node/a target"]} {
			if want := "install linux-modules-extra-" + kernel + ", and " + meta; !strings.Contains(f.Fix, want) {
				t.Errorf("%+v: want %q", f, want)
			}
		}
	}
}

func TestTalosIsToldToFilterLVM(t *testing.T) {
	c := ready()
	c.Nodes[0].Status.NodeInfo.OSImage = "Talos (v1.14.0)"
	found := problemsOf(c)
	f := found["node/a host LVM"]
	if len(found) != 1 || f.Result != preflight.Warning || !strings.Contains(f.Fix, "global_filter") {
		t.Errorf("got %+v", found)
	}
}

func TestANodeWithoutItsAlignmentGuardIsToldTheModule(t *testing.T) {
	c := ready()
	announce(c, "modules,nvme-tcp,"+v1alpha1.FeatureNoAlignmentGuard)
	if f := problemsOf(c)["node/a direct I/O"]; f.Result != preflight.Failed || !strings.Contains(f.Fix, "raid0") {
		t.Errorf("got %+v", f)
	}
}
