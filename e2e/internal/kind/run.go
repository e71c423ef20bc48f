package kind

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// runner takes a cluster from nothing to checked, and back to nothing.
type runner struct {
	cluster cluster
	host    fs.FS
	out     io.Writer
	begin   time.Time
	keep    bool
	// image is the node image; empty means the one of prepare.StepKindNode.
	image string
}

func (r runner) say(format string, args ...any) {
	fmt.Fprintf(r.out, "kind %7.1fs  %s\n", time.Since(r.begin).Seconds(), fmt.Sprintf(format, args...))
}

func (r runner) run(ctx context.Context) error {
	if err := r.down(ctx); err != nil {
		return err
	}
	missing := strings.Join(loadModules(ctx, r.cluster.run, r.host), ", ")
	if missing != "" {
		r.say("this kernel lacks %s: only what needs no data path will be checked", missing)
	}
	steps := []string{prepare.StepHelm, prepare.StepBaseImages, prepare.StepProduct}
	if r.image == "" {
		steps = append(steps, prepare.StepKindNode)
	}
	made, err := prepare.Make(ctx, r.out, steps)
	if err != nil {
		return err
	}
	if err := r.finish(ctx, r.installAndCheck(ctx, made, missing == "")); err != nil {
		return err
	}
	if missing != "" {
		r.say("passed WITHOUT the data path: no volume was exported, attached or written, because this kernel lacks %s; `make demo` shows those steps in virtual machines", missing)
	} else {
		r.say("passed, with data over NVMe/TCP")
	}
	return nil
}

func (r runner) installAndCheck(ctx context.Context, made prepare.Artifacts, dataPath bool) error {
	if err := r.start(ctx, made); err != nil {
		return err
	}
	drive, err := r.cluster.attachDrive(ctx)
	if err != nil {
		return err
	}
	values, err := r.cluster.prepareNode(ctx, drive, dataPath)
	if err != nil {
		return err
	}
	root, err := repo.Root()
	if err != nil {
		return err
	}
	c, err := newChecks(r.cluster, made[prepare.StepProduct], r.say)
	if err != nil {
		return err
	}
	r.say("installing the chart")
	err = install.Chart{
		Helm: filepath.Join(made[prepare.StepHelm], "helm"), Repo: root, Images: filepath.Join(made[prepare.StepProduct], prepare.ImageValues),
		Kubeconfig: r.cluster.kubeconfig(), Values: values, Run: r.cluster.run, Waiter: c.flow.Waiter,
	}.Install(ctx)
	if err == nil {
		err = c.all(ctx, drive, dataPath)
	}
	if err != nil && ctx.Err() == nil {
		c.flow.Diagnose(ctx, r.out)
	}
	return err
}

// start creates the cluster and loads the images into it.
func (r runner) start(ctx context.Context, made prepare.Artifacts) error {
	config := clusterConfig(r.image)
	if r.image == "" {
		r.say("importing the node image")
		image, err := importNodeImage(ctx, r.cluster.run, made[prepare.StepKindNode])
		if err != nil {
			return err
		}
		config = builtImageConfig(image)
	}
	if err := r.cluster.create(config); err != nil {
		return err
	}
	for _, step := range []string{prepare.StepBaseImages, prepare.StepProduct} {
		archives, err := prepare.Images(made[step])
		if err != nil {
			return err
		}
		if err := r.cluster.load(ctx, archives); err != nil {
			return err
		}
		r.say("loaded %d images (%s)", len(archives), step)
	}
	return nil
}

// finish keeps or deletes the cluster, also after a failure or an interrupt.
func (r runner) finish(ctx context.Context, failure error) error {
	ctx = context.WithoutCancel(ctx)
	if failure != nil {
		// A node that never started has no logs.
		if path, err := r.cluster.saveLogs(ctx); err == nil {
			r.say("the node's logs are in %s", path)
		}
	}
	if r.keep {
		r.say("the cluster is kept: export KUBECONFIG=%s; `make kind-down` deletes it", r.cluster.kubeconfig())
		return failure
	}
	return errors.Join(failure, r.down(ctx))
}

// down deletes the cluster and its drive, if they exist.
func (r runner) down(ctx context.Context) error {
	if err := checkNoExports(r.host); err != nil {
		return err
	}
	if err := r.cluster.delete(); err != nil {
		return err
	}
	return r.cluster.removeDrive(ctx)
}
