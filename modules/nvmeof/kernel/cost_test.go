package kernel_test

import (
	"strconv"
	"testing"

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

// They are the list of its namespaces, and the device and the two identities of each.
func TestANewExportOpensFourFilesOfEachOther(t *testing.T) {
	const others = 50
	fs := &counting{Kernel: nvmeoftest.NewKernel()}
	var opens []int
	for i := range others + 2 {
		want, path := export(), "/dev/disk"+strconv.Itoa(i)
		want.NQN += "-" + strconv.Itoa(i)
		id := nvmeof.DeriveUUID(want.NQN)
		want.Namespaces[0] = nvmeof.Namespace{NSID: 1, DevicePath: path, UUID: id, NGUID: id.NGUID()}
		fs.AddDevice(path)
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
