package chart

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
)

// TestVolumeAttributesClasses: the sidecars read them, and may, only where that works or was
// asked for. A sidecar that watches an API which the cluster lacks never starts its work.
func TestVolumeAttributesClasses(t *testing.T) {
	const value, digest = "csiController.volumeAttributesClasses=", "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
	for _, c := range []struct {
		kubernetes, set string
		want            bool
	}{
		{"v1.34.0-gke.1", value + "auto", true},
		{"v1.33.4", value + "auto", false},
		{"v1.37.0", "images.resizer.tag=v1.14.0", false},
		{"v1.37.0", "images.provisioner.digest=" + digest, false},
		{"v1.37.0", value + "true,images.provisioner.digest=" + digest, true},
		{"v1.37.0", value + "false", false},
	} {
		all := render(t, "--kube-version", c.kubernetes, "--set", c.set)
		var gated []string
		for _, w := range workloads(t, all) {
			for _, container := range w.pod.Containers {
				if strings.Contains(strings.Join(container.Args, " "), fmt.Sprintf("VolumeAttributesClass=%t", c.want)) {
					gated = append(gated, container.Name)
				}
			}
		}
		may := slices.ContainsFunc(typed[rbacv1.ClusterRole](t, all, "ClusterRole"), func(r rbacv1.ClusterRole) bool {
			return slices.ContainsFunc(r.Rules, func(rule rbacv1.PolicyRule) bool { return slices.Contains(rule.Resources, "volumeattributesclasses") })
		})
		if !slices.Equal(gated, []string{"csi-provisioner", "csi-resizer"}) || may != c.want {
			t.Errorf("%+v: the gate is right in %v; a role may read them: %t", c, gated, may)
		}
	}
	_, err := helm(t.Context(), "template", release, chartDir(), "--kube-version", "v1.33.4", "--set", value+"true")
	if err == nil || !strings.Contains(err.Error(), "need Kubernetes 1.34") {
		t.Errorf("asked for on Kubernetes 1.33: %v", err)
	}
}
