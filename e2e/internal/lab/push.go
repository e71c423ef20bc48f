package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"github.com/distort-io/distort/e2e/internal/prepare"
)

// PushProduct gives running guests the images in that artifact of prepare.StepProduct
// and makes them the ones to install. It reports whether the guests had others.
func (l *Lab) PushProduct(ctx context.Context, product string) (bool, error) {
	rec, err := l.open()
	if err != nil || rec.state.Artifacts[prepare.StepProduct] == product {
		return false, err
	}
	if err := l.PushImages(ctx, product); err != nil {
		return false, err
	}
	return true, rec.change(func(s *State) { s.Artifacts[prepare.StepProduct] = product })
}

// PushImages imports the images of an artifact into the store of every guest.
func (l *Lab) PushImages(ctx context.Context, artifact string) error {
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
