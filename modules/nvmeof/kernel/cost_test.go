package kernel_test

import (
	"errors"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/kernel"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

// counting counts the files and directories that are opened for reading.
type counting struct {
	*nvmeoftest.Kernel
	opens int
}

func (c *counting) ReadFile(path string) ([]byte, error) {
	c.opens++
	return c.Kernel.ReadFile(path)
}

func (c *counting) ReadDir(path string) ([]string, error) {
	c.opens++
	return c.Kernel.ReadDir(path)
}

// numbered is an export with a device of its own.
func numbered(k *nvmeoftest.Kernel, i int) nvmeof.Subsystem {
	want, path := export(), "/dev/disk"+strconv.Itoa(i)
	want.NQN += "-" + strconv.Itoa(i)
	id := nvmeof.DeriveUUID(want.NQN)
	want.Namespaces[0] = nvmeof.Namespace{NSID: 1, DevicePath: path, UUID: id, NGUID: id.NGUID()}
	k.AddDevice(path)
	return want
}

// They are the list of its namespaces, and the device and the two identities of each.
func TestANewExportOpensFourFilesOfEachOther(t *testing.T) {
	const others = 50
	fs := &counting{Kernel: nvmeoftest.NewKernel()}
	var opens []int
	for i := range others + 2 {
		want := numbered(fs.Kernel, i)
		fs.opens = 0
		if _, err := kernel.New(fs).Ensure(t.Context(), want); err != nil {
			t.Fatal(err)
		}
		opens = append(opens, fs.opens)
	}
	if more := opens[others+1] - opens[1]; more != 4*others {
		t.Errorf("%d more opens beside %d more subsystems, want 4 for each", more, others)
	}
}

// listing counts the listings of all subsystems, and the reads of the links of ports.
type listing struct {
	*nvmeoftest.Kernel
	lists, links atomic.Int64
}

func (l *listing) ReadDir(path string) ([]string, error) {
	if path == "subsystems" {
		l.lists.Add(1)
	}
	return l.Kernel.ReadDir(path)
}

func (l *listing) Readlink(path string) (string, error) {
	if strings.HasPrefix(path, "ports/") {
		l.links.Add(1)
	}
	return l.Kernel.Readlink(path)
}

// The one listing is for the comparison with all other devices and identities.
func TestEnsureAllListsOnceForEachSubsystemAndReadsEachLinkOnce(t *testing.T) {
	fs := &listing{Kernel: nvmeoftest.NewKernel()}
	var all []nvmeof.Subsystem
	for i := range 50 {
		all = append(all, numbered(fs.Kernel, i))
	}
	if err := errors.Join(kernel.New(fs).EnsureAll(t.Context(), time.Hour, all)...); err != nil {
		t.Fatal(err)
	}
	if lists, links := int(fs.lists.Load()), int(fs.links.Load()); lists != len(all) || links != len(all)*len(all[0].Listeners) {
		t.Errorf("%d listings and %d reads of links for %d subsystems", lists, links, len(all))
	}
}

func TestAPauseReadsOnlyItsOwnLinks(t *testing.T) {
	fs := &listing{Kernel: nvmeoftest.NewKernel()}
	var all []nvmeof.Subsystem
	for i := range 50 {
		all = append(all, numbered(fs.Kernel, i))
	}
	target := kernel.New(fs)
	if err := errors.Join(target.EnsureAll(t.Context(), time.Hour, all)...); err != nil {
		t.Fatal(err)
	}
	fs.links.Store(0)
	if err := target.Pause(t.Context(), all[0].NQN); err != nil || int(fs.links.Load()) != len(all[0].Listeners) {
		t.Errorf("%d reads of links, %v", fs.links.Load(), err)
	}
	if state, err := target.Inspect(t.Context(), all[0].NQN); err != nil || !state.Namespaces[0].Inaccessible || len(state.Ports) != len(all[0].Listeners) {
		t.Errorf("%+v, %v", state, err)
	}
}
