package chart

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

func TestBlockDevicesReachTheAgent(t *testing.T) {
	named := func(values ...string) (paths []string) {
		for _, d := range typed[appsv1.DaemonSet](t, render(t, values...), "DaemonSet") {
			for _, arg := range d.Spec.Template.Spec.Containers[0].Args {
				if path, ok := strings.CutPrefix(arg, "--block-devices="); ok && d.Name == "distort-agent" {
					paths = append(paths, path)
				}
			}
		}
		return paths
	}
	if got := named(); len(got) > 0 {
		t.Errorf("by default the agent gets %q", got)
	}
	want := []string{"/dev/loop7", "/dev/disk/by-path/pci-0000:00:1f.2-ata-1.0", `/dev/disk/by-id/usb-A\x20B-0:0`}
	list := `["` + strings.ReplaceAll(strings.Join(want, `","`), `\`, `\\`) + `"]`
	if got := named("--set-json", "agent.blockDevices="+list); !slices.Equal(got, want) {
		t.Errorf("the agent gets %q, want %q", got, want)
	}
}
