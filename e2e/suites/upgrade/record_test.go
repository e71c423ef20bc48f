package upgrade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// envRecord, when not empty, saves what the released version has stored as fixtures of the
// tests that read it.
const envRecord = "DISTORT_RECORD"

const stagingRecords = "/var/lib/kubelet/plugins/" + v1alpha1.DriverName + "/staged"

func (w *world) record(t *testing.T) {
	if os.Getenv(envRecord) == "" {
		return
	}
	ctx, run := t.Context(), command.Runner{}
	w.recordObjects(t, w.fixtures(t, "e2e/apiserver"), "distort")
	w.recordObjects(t, w.fixtures(t, "modules/csi/internal/request/volumecontext"), "persistentvolumes")
	w.recordObjects(t, w.fixtures(t, "modules/csi/internal/request/publishcontext"), "volumeattachments")

	dir := w.fixtures(t, "modules/csi/internal/node/staging")
	for _, node := range layout.Consumers() {
		archive, err := suite.Guest(t, w.lab, node).Output(ctx, "tar", "-C", stagingRecords, "-c", ".")
		suite.Must(t, err)
		suite.Must(t, run.Pipe(ctx, strings.NewReader(archive), nil, "tar", "-C", dir, "-x", "--no-overwrite-dir"))
	}
}

func (w *world) recordDrives(t *testing.T) {
	if os.Getenv(envRecord) == "" {
		return
	}
	ctx, run := t.Context(), command.Runner{}
	dir, scratch := w.fixtures(t, "modules/agent/internal/storage/gpt"), t.TempDir()
	w.recordObjects(t, dir, "nvmepartitions")
	// Only the real LVM reads its drives, which this suite shows.
	var partitioned []string
	for _, k := range w.kinds {
		if k.drive == 0 || k.parameters["volume-manager"] != "" {
			continue
		}
		serial := layout.Drives()[k.drive-1]
		partitioned = append(partitioned, serial)
		// The copy has a hole wherever the drive has zeros.
		suite.Must(t, run.Run(ctx, "qemu-img", "convert", "--force-share", "-O", "raw", w.lab.DriveFile(storageNode, serial), filepath.Join(scratch, serial)))
	}
	suite.Must(t, run.Run(ctx, "tar", append([]string{"-C", scratch, "--sparse", "-czf", filepath.Join(dir, "drives.tar.gz")}, partitioned...)...))
}

// fixtures returns a package's empty directory for the released commit.
func (w *world) fixtures(t *testing.T, pkg string) string {
	t.Helper()
	root, err := repo.Root()
	suite.Must(t, err)
	dir := filepath.Join(root, pkg, "testdata", "released", w.from.Commit[:7]+w.fixtureSuffix)
	suite.Must(t, os.RemoveAll(dir))
	suite.Must(t, os.MkdirAll(dir, 0o755))
	return dir
}

// recordObjects writes the list of a resource, or of a category of them.
func (w *world) recordObjects(t *testing.T, dir, resource string) {
	t.Helper()
	state, err := w.lab.State()
	suite.Must(t, err)
	// kubectl's usual cache may be from the moment when the CRDs were gone.
	list, err := command.Runner{}.Output(t.Context(), filepath.Join(state.Artifacts[prepare.StepKubernetes], "kubectl"),
		"--kubeconfig", w.lab.Kubeconfig(), "--cache-dir", t.TempDir(), "get", "--all-namespaces", "--output", "yaml", resource)
	suite.Must(t, err)
	suite.Must(t, os.WriteFile(filepath.Join(dir, resource+".yaml"), []byte(list), 0o644))
}
