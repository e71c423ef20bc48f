package prepare

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// micromamba installs conda-forge's builds of programs, which takes seconds where
// compiling them takes minutes.
const micromamba = "micromamba"

func haveMicromamba() bool {
	_, err := exec.LookPath(micromamba)
	return err == nil
}

// fromConda puts programs of conda-forge's packages, each given as "name=version", into
// dir. They are Go programs, which need nothing else of their packages.
func fromConda(ctx context.Context, w *Workshop, dir string, packages, programs []string) error {
	prefix := filepath.Join(dir, "conda")
	defer os.RemoveAll(prefix)
	args := []string{"create", "--yes", "--quiet", "--prefix", prefix, "--override-channels", "--channel", "conda-forge", "--no-deps"}
	if err := w.Run.RunOnNetwork(ctx, micromamba, append(args, packages...)...); err != nil {
		return fmt.Errorf("install %v from conda-forge: %w", packages, err)
	}
	for _, program := range programs {
		if err := copyFile(filepath.Join(prefix, "bin", program), filepath.Join(dir, program), 0o755); err != nil {
			return err
		}
	}
	return nil
}
