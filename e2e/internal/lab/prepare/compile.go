package prepare

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// strip leaves the symbol table and debug information out of a binary.
const strip = "-s -w"

// compiler returns a runner of the go command with the flags that the Makefile has, so
// that every build finds the packages of the others in Go's cache.
func (w *Workshop) compiler() command.Runner { return w.Run.With("CGO_ENABLED=0") }

// buildProgram builds a main package of the checkout.
func (w *Workshop) buildProgram(ctx context.Context, output, pkg string) error {
	return w.compiler().In(w.Repo).RunOnNetwork(ctx, "go", "build", "-trimpath", "-ldflags", strip, "-o", output, pkg)
}

// component is a set of programs built from a module in e2e/components, which pins
// upstream's modules.
type component struct {
	// module is the folder, and the name of the step unless that is given.
	module, name string
	summary      string
	// pattern names the main packages.
	pattern string
	ldflags string
	// links are further names of the one program, which is named as the module.
	links []string
	// files are copied from modules that the programs are built of.
	files []moduleFile
}

// moduleFile is a file of a module.
type moduleFile struct{ module, path string }

// snapshotClient is the module with the CRDs of VolumeSnapshots.
const snapshotClient = "github.com/kubernetes-csi/external-snapshotter/client/v8"

var (
	// Debian and conda-forge have only releases of etcd 3.4 that are too old for the API
	// server to serve consistent reads and watch lists from its cache.
	etcd = component{module: StepEtcd, summary: "etcd", pattern: "."}

	sidecars = component{
		module: StepSidecars, summary: "CSI sidecars and snapshot-controller", pattern: "tool",
		files: []moduleFile{
			{snapshotClient, "config/crd/snapshot.storage.k8s.io_volumesnapshotclasses.yaml"},
			{snapshotClient, "config/crd/snapshot.storage.k8s.io_volumesnapshotcontents.yaml"},
			{snapshotClient, "config/crd/snapshot.storage.k8s.io_volumesnapshots.yaml"},
			{snapshotClient, "config/crd/groupsnapshot.storage.k8s.io_volumegroupsnapshotclasses.yaml"},
			{snapshotClient, "config/crd/groupsnapshot.storage.k8s.io_volumegroupsnapshotcontents.yaml"},
			{snapshotClient, "config/crd/groupsnapshot.storage.k8s.io_volumegroupsnapshots.yaml"},
			{"github.com/kubernetes-csi/external-snapshotter/v8", "deploy/kubernetes/snapshot-controller/rbac-snapshot-controller.yaml"},
		},
	}
)

func (c component) step() Step {
	return Step{
		Name: cmp.Or(c.name, c.module), Summary: c.summary, Lane: LaneCompile,
		Key: func(ctx context.Context, w *Workshop) (string, error) {
			goVersion, err := w.Run.Output(ctx, "go", "env", "GOVERSION")
			if err != nil {
				return "", err
			}
			key := cache.NewKey("component 2").String("go", goVersion).String("ldflags", c.ldflags).
				String("pattern", c.pattern).Strings("links", c.links).
				Files(w.Components(c.module), "go.mod", "go.sum", "*.go")
			if below, found := strings.CutSuffix(c.pattern, "/..."); found {
				key.Tree(filepath.Join(w.Components(c.module), below), "*.go")
			}
			for _, file := range c.files {
				key.String(file.module, file.path)
			}
			return key.Sum()
		},
		Build: c.build,
	}
}

func (c component) build(ctx context.Context, w *Workshop, dir string) error {
	run := w.compiler().With("GOWORK=off").In(w.Components(c.module))
	// A trailing separator makes the compiler write one file for each package.
	if err := run.RunOnNetwork(ctx, "go", "build", "-trimpath", "-ldflags", strip+" "+c.ldflags, "-o", dir+"/", c.pattern); err != nil {
		return err
	}
	for _, link := range c.links {
		if err := os.Symlink(c.module, filepath.Join(dir, link)); err != nil {
			return fmt.Errorf("name %s %s: %w", c.module, link, err)
		}
	}
	for _, file := range c.files {
		source, err := run.Output(ctx, "go", "list", "-m", "-f", "{{.Dir}}", file.module)
		if err != nil {
			return err
		}
		if err := copyFile(filepath.Join(strings.TrimSpace(source), file.path), filepath.Join(dir, filepath.Base(file.path)), 0o644); err != nil {
			return err
		}
	}
	return nil
}
