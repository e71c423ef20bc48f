package kernel

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof"
)

type countedSource struct {
	source
	reads int
}

func (c *countedSource) ReadDir(p string) ([]string, error) {
	c.reads++
	return c.source.ReadDir(p)
}

func (c *countedSource) ReadFile(p string) ([]byte, error) {
	c.reads++
	return c.source.ReadFile(p)
}

// watchedTree is a folder with subsystems s0 to s49, each with the device of its number. check is that of a new export.
func watchedTree(t *testing.T) (root string, export func(dir, device string), check func(device string) (reads int, refused bool)) {
	root = filepath.Join(t.TempDir(), "nvmet")
	export = func(dir, device string) {
		dir = filepath.Join(root, "subsystems", dir)
		err := os.MkdirAll(dir, 0o700)
		for name, value := range map[string]string{"device_path": device, "device_uuid": "", "device_nguid": ""} {
			err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(value), 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for i := range 50 {
		export(fmt.Sprintf("s%d/namespaces/1", i), fmt.Sprint("/dev/d", i))
	}
	counted, target := &countedSource{source: OS(root)}, New(OS(root))
	target.cached = newCache(root, counted).current
	return root, export, func(device string) (int, bool) {
		counted.reads = 0
		err := (&session{t: target}).exportedElsewhere("new", []nvmeof.Namespace{{NSID: 1, DevicePath: device}}, false)
		if err != nil && !errors.Is(err, nvmeof.ErrDeviceInUse) {
			t.Fatal(err)
		}
		return counted.reads, err != nil
	}
}

func TestANewExportReadsOnlySubsystemsThatHaveChanged(t *testing.T) {
	_, export, check := watchedTree(t)
	first, _ := check("/dev/new")
	second, _ := check("/dev/new")
	export("s50/namespaces/1", "/dev/d50")
	if third, _ := check("/dev/new"); first != 201 || second != 0 || third != 5 { // one is the list of subsystems
		t.Errorf("%d reads, then %d, and %d beside one more subsystem; want 201, 0 and 5", first, second, third)
	}
}

func TestTheCacheSeesWhatOthersChange(t *testing.T) {
	for name, c := range map[string]struct {
		before func(root string) error
		dir    string
	}{
		"an attribute":                   {nil, "s7/namespaces/1"},
		"a new namespace":                {nil, "s7/namespaces/2"},
		"a subsystem that is made again": {func(root string) error { return os.RemoveAll(root + "/subsystems/s7") }, "s7/namespaces/1"},
		"another root":                   {func(root string) error { return os.Rename(root, root+".old") }, "s7/namespaces/1"},
		"more events than inotify keeps": {overflow, "s7/namespaces/1"},
	} {
		t.Run(name, func(t *testing.T) {
			root, export, check := watchedTree(t)
			check("/dev/new")
			if c.before != nil {
				if err := c.before(root); err != nil {
					t.Fatal(err)
				}
			}
			for _, device := range []string{"/dev/new", "/dev/other", "/dev/new"} {
				export(c.dir, device)
				if _, refused := check("/dev/new"); refused != (device == "/dev/new") {
					t.Errorf("another subsystem has %s, and /dev/new is refused: %t", device, refused)
				}
			}
		})
	}
}

// overflow causes more events than the 16,384 that inotify keeps by default.
func overflow(root string) (err error) {
	for i := 0; i < 20000 && err == nil; i++ {
		err = OS(root).WriteFile(fmt.Sprintf("subsystems/s%d/namespaces/1/device_uuid", i%2), []byte("0"))
	}
	return err
}
