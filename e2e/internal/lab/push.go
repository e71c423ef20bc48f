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
	images, err := prepare.Images(made[step])
	if err != nil {
		return false, err
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, node := range l.Nodes() {
		group.Go(func() error { return l.importImages(ctx, node.Name, images) })
	}
	if err := group.Wait(); err != nil {
		return false, err
	}
	return true, rec.change(func(s *State) { s.Artifacts[step] = made[step] })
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
