// Package speed measures in the lab what needs a kernel: the data path of a volume beside
// one that is made by hand, and how staging grows with the size (make bench-data).
package speed

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite"
)

const (
	// name is that of namespace, class, claim and pod.
	name                      = "e2e-speed"
	storageNode, consumerNode = "storage", "consumer-2"
)

const page = "# Performance of the data path\n\nMade by `make bench-data`" + ` in the lab, whose processors and drives are emulated:
only the ratios say anything. The control plane is in [performance.md](performance.md).

## Beside a volume made by hand

The same job of fio, 4 KiB at random, on a volume of the kernel target and on a drive that
is exported by writes to configfs and connected by one to /dev/nvme-fabrics. They take
%d turns; a ratio is the median of those of the turns, and its target is 0.95 to 1.05.

%s
## Staging by size

The first NodeStageVolume of a zvol (connect, probe, mkfs.ext4, mount), the median of %d.
The target is 1.5 times at most. ext4 has a descriptor for each 128 MiB, whatever is left unwritten.

%s
A partition is not known to read zero throughout, so there mkfs.ext4 zeroes all inode
tables, a 64th of the size, and the first staging grows with that.
`

type world struct {
	*flow.Flow
	t                 *testing.T
	storage, consumer *guestexec.Client
}

// TestMeasure is the benchmark.
func TestMeasure(t *testing.T) {
	if os.Getenv("DISTORT_MEASURE") == "" {
		t.Skip("`make bench-data` measures")
	}
	l := suite.Open(t)
	made := suite.Prepared(t, "speed")
	w := &world{Flow: suite.Flow(t, l, name), t: t, storage: suite.Guest(t, l, storageNode), consumer: suite.Guest(t, l, consumerNode)}
	text := fmt.Sprintf(page, turns, figures.Table(w.dataPath()), stagings, figures.Table(w.staging(made[prepare.StepZFS])))
	t.Log(text)
	root, err := repo.Root()
	suite.Must(t, err)
	suite.Must(t, os.WriteFile(filepath.Join(root, "docs", "performance-data.md"), []byte(text), 0o644))
	_, err = w.NothingLeft(t.Context())
	suite.Must(t, err)
}

// withVolume calls use while a pod on the consumer has a new volume.
func (w *world) withVolume(parameters map[string]string, size string, block bool, use func()) {
	t, ctx := w.t, w.t.Context()
	suite.Must(t, w.CreateClass(ctx, flow.Class{Name: name, Parameters: parameters}))
	suite.Must(t, w.CreateClaim(ctx, flow.Claim{Name: name, Class: name, Size: size, Block: block}))
	_, err := w.StartPod(ctx, flow.Pod{Name: name, Image: prepare.WorkloadImage, Claim: name, Node: consumerNode, Block: block})
	suite.Must(t, err)
	use()
	suite.Must(t, w.DeletePod(ctx, name))
	suite.Must(t, w.DeleteClaim(ctx, name))
	suite.Must(t, w.DeleteClass(ctx, name))
}

func (w *world) sh(guest *guestexec.Client, script string, args ...string) string {
	w.t.Helper()
	out, err := guest.Output(w.t.Context(), append([]string{"sh", "-ec", script, "sh"}, args...)...)
	suite.Must(w.t, err)
	return strings.TrimSpace(out)
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
