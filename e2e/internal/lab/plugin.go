package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// Explain prints which boundary each volume that is not well did not pass, in the
// words of kubectl distort.
func (l *Lab) Explain(ctx context.Context, out io.Writer, flags ...string) error {
	return l.Plugin(ctx, out, append([]string{"explain", "--all"}, flags...)...)
}

// Plugin runs kubectl distort. That it has found something, exit code 1, is no error.
func (l *Lab) Plugin(ctx context.Context, out io.Writer, args ...string) error {
	state, err := l.State()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, filepath.Join(state.Artifacts[prepare.StepProduct], prepare.Explainer), "--kubeconfig", l.Kubeconfig())
	cmd.Args = append(cmd.Args, args...)
	cmd.Stdout, cmd.Stderr = out, out
	err = cmd.Run()
	const broken = 1
	var exit *exec.ExitError
	if errors.As(err, &exit) && exit.ExitCode() == broken {
		return nil // that is the news
	}
	return err
}

// Kubectl runs kubectl as the administrator.
func (l *Lab) Kubectl(ctx context.Context, args ...string) error {
	state, err := l.State()
	if err != nil {
		return err
	}
	program := filepath.Join(state.Artifacts[prepare.StepKubernetes], "kubectl")
	if out, err := exec.CommandContext(ctx, program, append([]string{"--kubeconfig", l.Kubeconfig()}, args...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return nil
}
