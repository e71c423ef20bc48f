package preflight_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

func TestNodesAreCheckedForSharedVolumesIfThoseAreAllowed(t *testing.T) {
	findings := func(c *preflight.Cluster) []preflight.Finding {
		return slices.DeleteFunc(preflight.Check(c).Findings, func(f preflight.Finding) bool { return f.Check != "shared volumes" })
	}
	c := ready()
	if got := findings(c); len(got) > 0 {
		t.Errorf("while they are not allowed: %+v", got)
	}
	c.Pods[controller].Spec.Containers[0].Env = []corev1.EnvVar{{Name: "DISTORT_SHARED_VOLUMES", Value: "true"}}
	for features, want := range map[string]struct {
		result preflight.Result
		says   string
	}{
		"nfsv4":                              {preflight.Warning, "the plugin does not know them"},
		"shared-volumes":                     {preflight.Failed, "no module nfsv4"},
		"shared-volumes,nfsv4,no-nfs-server": {preflight.Warning, "no module nfsd"},
		"shared-volumes,nfsv4":               {preflight.Passed, "a client and a server"},
	} {
		announce(c, "unique-nqns,modules,nvme-tcp,"+features)
		if got := findings(c); len(got) != 1 || got[0].Result != want.result || !strings.Contains(got[0].Message, want.says) {
			t.Errorf("with %s: got %+v, want %+v", features, got, want)
		}
	}
}
