package compat

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/git/gittest"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// Files of testdata/released.txtar.
const (
	goAPI      = "modules/api/v1alpha1/types.go"
	crd        = "modules/api/config/crd/volumes.yaml"
	parameters = "modules/csi/internal/request/parameters.go"
	metrics    = "modules/csi/internal/metrics/metrics.go"
	help       = "modules/manager/cmd/kubectl-distort/main.go"
	explain    = "modules/manager/internal/kubectl/explain.go"
	list       = "modules/nvmeof/internal/ctl/list.go"
	schema     = "charts/distort/values.schema.json"
	values     = "charts/distort/values.yaml"
)

// change replaces words in a file; says is the break that it must be reported as.
type change struct{ file, old, now, says string }

// changedSinceRelease is a checkout whose first commit is released and recorded. The
// changes are made before the recording, which must not see them.
func changedSinceRelease(t *testing.T, changes []change) (*repo.Tree, git.Repo) {
	t.Helper()
	files, err := txtar.ParseFile("testdata/released.txtar")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, f := range files.Files {
		gittest.Write(t, dir, f.Name, string(f.Data))
	}
	g := gittest.Init(t, dir)
	commit := strings.TrimSpace(gittest.Run(t, dir, "rev-parse", "HEAD"))
	gittest.Write(t, dir, listFile, fmt.Sprintf("- {version: v0.1.0, commit: %q, format: 1}\n", commit))
	gittest.Write(t, dir, documentFile, "Format version 1: "+commit[:7]+"\n")
	for _, c := range changes {
		raw, err := os.ReadFile(filepath.Join(dir, c.file))
		if err != nil || !strings.Contains(string(raw), c.old) {
			t.Fatalf("%s has no %q: %v", c.file, c.old, err)
		}
		gittest.Write(t, dir, c.file, strings.Replace(string(raw), c.old, c.now, 1))
	}
	tree, err := repo.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := Record(t.Context(), tree, g, io.Discard); err != nil {
		t.Fatal(err)
	}
	return tree, g
}

// TestEveryBreakIsNamed makes all changes at once, because each comparison builds programs.
func TestEveryBreakIsNamed(t *testing.T) {
	changes := []change{
		{"versions.yaml", "api: v0.1.0", "api: v1.0.0", ""},
		{goAPI, "func Size", "func size", "Size: removed"},
		{goAPI, `"NoSpace"`, `"Full"`, "reason NoSpace: removed or renamed"},
		{goAPI, `"Ready"`, `"Up"`, "condition Ready: removed or renamed"},

		{crd, "nqn:", "name:", "kind v1alpha1 Volume.hosts[].nqn: removed or renamed"},
		{crd, "int64", "int32", "kind v1alpha1 Volume.size: type changed from integer int64 to integer int32"},
		{crd, "[size]", "[size, pool]", "kind v1alpha1 Volume: now requires pool"},
		{crd, "[tcp, rdma]", "[tcp]", `kind v1alpha1 Volume.transport: accepted "rdma" or "tcp", and now only "tcp"`},
		{crd, "note: {", "note: {enum: [a], ", `kind v1alpha1 Volume.note: accepted anything, and now only "a"`},
		{crd, "default: true", "default: false", "kind v1alpha1 Volume.thin: lost its default true"},
		{crd, "[vol]", "[]", "kind v1alpha1 Volume: lost its short name vol"},
		{crd, "Namespaced", "Cluster", "kind v1alpha1 Volume: lost its scope Namespaced"},

		{help, "--all ", "--every ", "flag kubectl-distort explain --all: removed or renamed"},
		{help, "--quiet ", "--quiet string ", "flag kubectl-distort explain --quiet: type changed from bool to string"},
		{help, " (default INFO)", "", "flag kubectl-distort --log-level: type changed from string to bool"},
		{help, "-n, ", "    ", "flag kubectl-distort --namespace: lost its shorthand -n"},
		{help, "  trace       Trace\n", "", "command kubectl-distort trace: removed or renamed"},

		{parameters, `, "pool"`, "", "StorageClass parameter pool: removed or renamed"},
		{parameters, `, "iops"`, "", "VolumeAttributesClass parameter iops: removed or renamed"},

		{metrics, "distort_mounts", "distort_mounts_total", "metric csi distort_mounts: removed or renamed"},
		{metrics, `, "code"`, "", "metric csi distort_calls: lost its label code"},
		{metrics, "NewCounterVec", "NewGaugeVec", "metric csi distort_calls: type changed from counter to gauge"},
		{metrics, "CounterValue", "GaugeValue", "metric csi distort_written: type changed from counter to gauge"},

		{schema, `"debug"`, `"verbose"`, "chart values.debug: removed or renamed"},
		{schema, `{"port": {"type": "integer"}}`, `{"port": {"type": "string"}}`, "chart values.port: type changed from integer to string"},
		{schema, `{"type": "integer"}, `, "", "chart values.surge: type changed from integer or string to string"},
		{schema, `{"type": "string"}}`, `{"type": "boolean"}}`, "chart values.labels.*: type changed from string to boolean"},
		{schema, `, "Never"`, "", `chart values.policy: accepted "Always" or "Never", and now only "Always"`},
		{schema, `["port"]`, `["port", "domain"]`, "chart values: now requires domain"},
		{values, "policy: Always\n", "", "chart values.policy: lost its default in values.yaml"},
		{values, "distort-tcp", "tcp", "chart values.storageClasses: lost its default entry distort-tcp"},

		{explain, `"name"`, `"id"`, "output kubectl-distort explain $.verdicts[].name: removed or renamed"},
		{explain, `"count"`, `"total"`, "output kubectl-distort explain $.count: removed or renamed"},
		{explain, "Since  int", "Since  string", "output kubectl-distort explain $.verdicts[].since: type changed from integer to string"},
		{explain, `"owner"`, `"owner,omitempty"`, "output kubectl-distort explain $.verdicts[].owner: lost its presence when empty"},
		{explain, `"Broken"`, `"Bad"`, `output kubectl-distort explain $.verdicts[].state: lost its value "Broken"`},
		{list, "Serial", "serial", "output nvmeofctl list $[].Serial: removed or renamed"},
	}
	tree, g := changedSinceRelease(t, changes)
	err := Check(t.Context(), tree, g, io.Discard)
	if err == nil {
		t.Fatal("no break was found")
	}
	for _, c := range changes {
		if !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %q to %q is not reported as %q", c.file, c.old, c.now, c.says)
		}
	}
	if t.Failed() {
		t.Log(err)
	}
}

func TestAdditionsPass(t *testing.T) {
	tree, g := changedSinceRelease(t, []change{
		{file: goAPI, old: "func Size", now: "const ReasonMore = \"More\"\n\nfunc Size"},
		{file: crd, old: "pool: {", now: "limits: {type: object, required: [iops], properties: {iops: {type: integer}}}\n            pool: {"},
		{file: crd, old: "[size]", now: "[thin]"},
		{file: crd, old: "[tcp, rdma]", now: "[nfs, tcp, rdma]"},
		{file: help, old: "      --all", now: "      --wide    more\n  -A, --all"},
		{file: parameters, old: `"iops"`, now: `"iops", "pool"`},
		{file: metrics, old: `"code"`, now: `"code", "node"`},
		{file: schema, old: `["port"]`, now: `["port", "debug"]`},
		{file: values, old: "port: 4420", now: "port: 4421\ndebug: false"},
		{file: explain, old: "\tsubject\n", now: "\tsubject\n\tMore int\n"},
		{file: explain, old: "causes,omitempty", now: "causes"},
	})
	if err := Check(t.Context(), tree, g, io.Discard); err != nil {
		t.Error(err)
	}
	recorded, err := os.ReadFile(filepath.Join(tree.Root, releasedValuesDir, "v0.1.0.yaml"))
	if err != nil || !strings.Contains(string(recorded), "port: 4420") {
		t.Errorf("the recorded values are not those of the released commit: %v\n%s", err, recorded)
	}
}

func TestAnArchiveIsComparedWithTheRecording(t *testing.T) {
	tree, g := changedSinceRelease(t, []change{{file: parameters, old: `, "pool"`}})
	if err := os.RemoveAll(filepath.Join(tree.Root, ".git")); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err := Check(t.Context(), tree, g, &out)
	if err == nil || !strings.Contains(err.Error(), "parameter pool") || !strings.Contains(out.String(), "the Go API was not compared") {
		t.Errorf("%v\n%s", err, &out)
	}
	if err := os.RemoveAll(filepath.Join(tree.Root, recordingsDir)); err != nil {
		t.Fatal(err)
	}
	if err := Check(t.Context(), tree, g, &out); err == nil || !strings.Contains(err.Error(), "make release-record") {
		t.Errorf("without the recording: %v", err)
	}
}
