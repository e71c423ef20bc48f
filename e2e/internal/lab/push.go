package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// Push gives running guests the images that a step has made, prepare.StepProduct or
// prepare.StepReleased, unless they have them. It reports whether they had not.
func (l *Lab) Push(ctx context.Context, step string, made prepare.Artifacts) (bool, error) {
	rec, err := l.open()
	if err != nil || rec.state.Artifacts[step] == made[step] {
		return false, err
	}
	if rec.state.Fast {
		err = l.unpack(ctx, made[step])
	} else {
		err = l.importEverywhere(ctx, made[step])
	}
	if err != nil {
		return false, err
	}
	return true, rec.change(func(s *State) { s.Artifacts[step] = made[step] })
}

func (l *Lab) importEverywhere(ctx context.Context, artifact string) error {
	images, err := prepare.Images(artifact)
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, node := range l.Nodes() {
		group.Go(func() error { return l.importImages(ctx, node.Name, images) })
	}
	return group.Wait()
}

func (l *Lab) importImages(ctx context.Context, name string, images []string) error {
	guest, err := l.Guest(name)
	if err != nil {
		return err
	}
	for _, image := range images {
		file, err := os.Open(image)
		if err != nil {
			return fmt.Errorf("push image: %w", err)
		}
		_, err = guest.Pipe(ctx, file, "ctr", "-n", "k8s.io", "images", "import", "-")
		file.Close()
		if err != nil {
			return fmt.Errorf("push image %s: %w", filepath.Base(image), err)
		}
	}
	return nil
}
