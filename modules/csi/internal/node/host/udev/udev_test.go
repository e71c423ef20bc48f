package udev_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/udev"
)

const uid = "aaaaaaaa-0000-4000-8000-00000000000a"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// What the rules do is tested in the lab, with udev, lvm2 and mdadm.
func TestInstallReplacesTheRulesAndAddsTheirScript(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "09-distort-node.rules"), []byte("# of an older plugin\n"), 0o644))
	must(t, udev.Install(dir))
	for _, name := range []string{"09-distort-node.rules", "61-distort-node.rules"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		must(t, err)
		script := regexp.MustCompile(`/bin/sh /run/udev/rules.d/(\S+)`).FindSubmatch(text)
		if script == nil {
			t.Fatalf("%s runs no script:\n%s", name, text)
		}
		_, err = os.Stat(filepath.Join(dir, string(script[1])))
		must(t, err)
	}
	if err := udev.Install(filepath.Join(dir, "missing")); err == nil {
		t.Error("no error for a directory that does not exist")
	}
}

func TestTheScriptRecognizesOnlyDevicesOfVolumes(t *testing.T) {
	for name, tc := range map[string]struct {
		attribute, value string
		want             bool
	}{
		"a namespace":                        {"device/subsysnqn", identity.VolumeNQN("vol-1"), true},
		"another namespace":                  {"device/subsysnqn", "nqn.2019-08.org.qemu:DISTORT0001", false},
		"a queue":                            {"dm/name", "distort-queue-" + uid + "-1", true},
		"a mapping of a further kind":        {"dm/name", "distort-any-kind-" + uid, true},
		"a logical volume of the node":       {"dm/name", "distort-root", false},
		"a read-only loop device":            {"loop/backing_file", "/dev/distort-read-only-" + uid + "-253:0 (deleted)", true},
		"the same, made by an earlier pod":   {"loop/backing_file", "/distort-read-only-" + uid + "-253:0 (deleted)", true},
		"a file that is named after DISTORT": {"loop/backing_file", "/distort-disk.img", false},
		"a character device":                 {"loop/backing_file", "/dev/null", false},
		"an unattached loop device":          {"size", "0", false},
	} {
		t.Run(name, func(t *testing.T) {
			device := t.TempDir()
			for file, value := range map[string]string{tc.attribute: tc.value, "p1/partition": "1"} {
				must(t, os.MkdirAll(filepath.Dir(filepath.Join(device, file)), 0o755))
				must(t, os.WriteFile(filepath.Join(device, file), []byte(value+"\n"), 0o644))
			}
			for _, dir := range []string{device, device + "/p1"} {
				out, err := exec.CommandContext(t.Context(), "sh", "distort-loop.sh", dir).CombinedOutput()
				var exit *exec.ExitError
				if !errors.As(err, &exit) {
					must(t, err)
				}
				if got := err == nil; got != tc.want || len(out) > 0 {
					t.Errorf("%s: recognized: %v, want %v; output %q", dir, got, tc.want, out)
				}
			}
		})
	}
}
