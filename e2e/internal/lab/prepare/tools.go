package prepare

import (
	"context"
	"fmt"
	"path"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// tool is a program that conda-forge has built, and that is compiled at the same
// version where that build cannot be had.
type tool struct {
	step    string
	version string
	// conda is the package of conda-forge, pkg the main package in Go.
	conda, pkg string
}

var (
	helm3    = tool{step: StepHelm, version: "3.19.0", conda: "kubernetes-helm", pkg: "helm.sh/helm/v3/cmd/helm"}
	helm4    = tool{step: "helm4", version: "4.2.0", conda: "kubernetes-helm", pkg: "helm.sh/helm/v4/cmd/helm"}
	golangci = tool{step: "golangci-lint", version: "2.12.2", conda: "golangci-lint", pkg: "github.com/golangci/golangci-lint/v2/cmd/golangci-lint"}
)

func (t tool) asStep() Step {
	program, lane := path.Base(t.pkg), LaneCompile
	if haveMicromamba() {
		lane = LaneConda
	}
	return Step{
		Name: t.step, Summary: program + " " + t.version, Lane: lane,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("tool 1").String("package", t.pkg).String("version", t.version).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			if lane == LaneConda {
				err := fromConda(ctx, w, dir, []string{t.conda + "=" + t.version}, []string{program})
				if err == nil || ctx.Err() != nil {
					return err
				}
				fmt.Fprintf(w.Run.Log, "%v\ncompiling it instead\n", err)
			}
			return w.compiler().With("GOWORK=off", "GOBIN="+dir).RunOnNetwork(ctx, "go", "install", "-trimpath", "-ldflags", strip, t.pkg+"@v"+t.version)
		},
	}
}
