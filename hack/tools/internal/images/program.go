package images

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// checkSource fails unless the source has the programs of the recipes.
func (b Builder) checkSource() error {
	for _, recipe := range b.Recipes {
		if _, err := os.Stat(filepath.Join(b.Source, "modules", recipe.Module, "cmd", recipe.Name())); err != nil && recipe.compiled() {
			return fmt.Errorf("source %s is not the root of a checkout of DISTORT: %w", b.Source, err)
		}
	}
	return nil
}

// compile builds a program into dir and returns its path. The flags are those of
// the Makefile, so that Go's build cache is shared.
func (b Builder) compile(ctx context.Context, recipe Recipe, arch, dir string) (string, error) {
	fmt.Fprintf(b.Log, "compiling %s for linux/%s\n", recipe.Name(), arch)
	program := filepath.Join(dir, arch, recipe.Name())
	// The program names no commit, so that a commit which does not change it does not restart its pods.
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w", "-o", program, "./cmd/"+recipe.Name())
	cmd.Dir = filepath.Join(b.Source, "modules", recipe.Module)
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	// The source's own workspace, whichever one the caller is in.
	cmd.Env = append(cmd.Env, "GOWORK=auto")
	cmd.Stdout, cmd.Stderr = b.Log, b.Log
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("compile %s for linux/%s: %w", recipe.Name(), arch, err)
	}
	return program, nil
}
