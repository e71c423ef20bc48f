package kind

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// importNodeImage gives the artifact of prepare.StepKindNode to the Docker engine,
// unless it has it, and returns the image's name. The tag is the artifact's key.
func importNodeImage(ctx context.Context, run command.Runner, artifact string) (string, error) {
	image := "distort.local/kind-node:" + filepath.Base(artifact)
	if run.Run(ctx, "docker", "image", "inspect", "--format={{.Id}}", image) == nil {
		return image, nil
	}
	err := run.Run(ctx, "docker", "import",
		"--change=ENV container=docker PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
		"--change=STOPSIGNAL SIGRTMIN+3", `--change=ENTRYPOINT ["/usr/local/bin/entrypoint", "/sbin/init"]`,
		filepath.Join(artifact, prepare.KindNodeArchive), image)
	if err != nil {
		return "", fmt.Errorf("import the node image: %w", err)
	}
	return image, nil
}
