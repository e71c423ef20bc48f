package upgrade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/layout"
	"github.com/distort-io/distort/e2e/internal/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// envRecord names a directory for what the released version has stored. The fixtures of
// the modules' tests are made this way.
const envRecord = "DISTORT_RECORD"

const stagingRecords = "/var/lib/kubelet/plugins/" + v1alpha1.DriverName + "/staged"

// record writes objects.yaml, staged/ with the staging records of all nodes, and for each
// drive its serial with ".tar.gz", a sparse image.
func (w *world) record(t *testing.T) {
	dir := os.Getenv(envRecord)
	if dir == "" {
		return
	}
	ctx, run := t.Context(), command.Runner{}
	state, err := w.lab.State()
	suite.Must(t, err)
	suite.Must(t, os.MkdirAll(filepath.Join(dir, "staged"), 0o755))

	objects, err := run.Output(ctx, filepath.Join(state.Artifacts[prepare.StepKubernetes], "kubectl"), "--kubeconfig", w.lab.Kubeconfig(),
		"get", "--all-namespaces", "--output", "yaml", "distort,persistentvolumes,volumeattachments,volumesnapshotcontents")
	suite.Must(t, err)
	suite.Must(t, os.WriteFile(filepath.Join(dir, "objects.yaml"), []byte(objects), 0o644))

	for _, node := range layout.Consumers() {
		archive, err := suite.Guest(t, w.lab, node).Output(ctx, "tar", "-C", stagingRecords, "-c", ".")
		suite.Must(t, err)
		suite.Must(t, run.Pipe(ctx, strings.NewReader(archive), nil, "tar", "-C", filepath.Join(dir, "staged"), "-x", "--no-same-permissions"))
	}

	scratch := t.TempDir()
	for _, serial := range layout.Drives() {
		// The copy has a hole wherever the drive has zeros.
		suite.Must(t, run.Run(ctx, "cp", "--sparse=always", w.lab.DriveFile(storageNode, serial), filepath.Join(scratch, serial)))
		suite.Must(t, run.Run(ctx, "tar", "-C", scratch, "--sparse", "-czf", filepath.Join(dir, serial+".tar.gz"), serial))
	}
}
