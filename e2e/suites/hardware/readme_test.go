package hardware

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"sigs.k8s.io/yaml"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo/pages"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// The lab has no registry. So the first step, which builds images and plugin, is replaced by what the lab has built.
func TestTheStepsOfTheREADME(t *testing.T) {
	w, ctx, dir := world.Open(t, "default"), t.Context(), t.TempDir()
	root, err := filepath.Abs("../../..")
	w.Must(err)
	state, err := w.Lab.State()
	w.Must(err)
	made := state.Artifacts
	values := []byte("{}")
	for _, file := range []string{root + "/e2e/values.yaml", filepath.Join(made[prepare.StepProduct], prepare.ImageValues), root + "/e2e/values-fast.yaml"} {
		text, err := os.ReadFile(file)
		w.Must(err)
		text, err = yaml.YAMLToJSON(text)
		w.Must(err)
		values, err = jsonpatch.MergePatch(values, text)
		w.Must(err)
	}
	w.Must(errors.Join(os.WriteFile(dir+"/images.yaml", values, 0o600), os.Symlink(root+"/charts", dir+"/charts"), os.Symlink(root+"/examples", dir+"/examples")))
	w.Must(errors.Join(w.Lab.ServeAs("busybox:1.37"), w.Lab.Uninstall(ctx), w.DeleteKinds(ctx)))
	w.Kubectl("label", "node", world.Storage, layout.StorageNodeLabel+"-")

	readme, err := pages.Read(root, "README.md")
	w.Must(err)
	steps := slices.DeleteFunc(readme.Blocks, func(b pages.Block) bool { return b.Language != "sh" })
	if len(steps) != 5 {
		t.Fatalf("the README has %d steps", len(steps))
	}
	terminal := w.Terminal().In(dir)
	var out string
	for _, step := range steps[1:] {
		out, err = terminal.Output(ctx, "sh", "-ec", strings.ReplaceAll(step.Text, "NODE", world.Storage))
		t.Log(step.Text, out)
		w.Must(err)
		if strings.Contains(step.Text, "discover") { // a reader looks at the list before going on
			w.UntilDistort("Available", len(layout.Drives()), "discover")
		}
	}
	if !regexp.MustCompile(`default/data +1Gi +lvm-thin +storage/\w+ +1/1 +Healthy`).MatchString(out) {
		t.Errorf("the last step prints %s", out)
	}
	w.Must(errors.Join(w.DeletePod(ctx, "app"), w.DeleteClaim(ctx, "data")))
	w.Kubectl("delete", "nvmedeviceclaims", "--all", "--all-namespaces")
	w.Finish()
}

func TestBlankDrivesAreClaimedAsNodesCome(t *testing.T) {
	w, used, blank := world.Open(t, "e2e-autoclaim"), layout.Drives()[0], layout.Drives()[1:]
	for _, serial := range layout.Drives() {
		w.On(world.Storage, "wipefs --all "+world.DrivePath(serial))
	}
	w.On(world.Storage, "echo ,64M | sfdisk -q "+world.DrivePath(used))
	awaitState(w, used, "NotBlank", "partition 1 of 64Mi")
	w.Configure("autoClaim[0].nodeSelector.pool=fast,autoClaim[0].minSize=1Gi")
	w.UntilKubectl("", "get", "nvmedeviceclaims", "--all-namespaces", "-o", "name")
	w.Kubectl("label", "node", world.Storage, "pool=fast")
	for _, serial := range blank {
		awaitField(w, serial, ".status.state", "Claimed")
	}
	w.UntilKubectl("", "get", "nvmedeviceclaims", "--all-namespaces", "--field-selector=spec.serialNumber="+used, "-o", "name")
	w.Distort("wipe", used, "--apply")
	awaitField(w, used, ".status.state", "Claimed")

	w.Kubectl("label", "node", world.Storage, "pool-")
	w.UntilKubectl("", "get", "rdmastoragenode", world.Storage, "-o", "jsonpath={.spec.nodeLabels.pool}")
	w.Kubectl("delete", "nvmedeviceclaims", "--all", "--all-namespaces")
	w.Finish()
}
