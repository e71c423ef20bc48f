// Package compat compares the tree with every released commit: nothing that a program
// could rely on there may be missing here.
package compat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/apigate"
	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/repo"
	"github.com/distort-io/distort/hack/tools/internal/surface"
)

// Check reports every break. The Go API is compared with the commit itself, which needs
// the history; the rest with the commit's recording.
func Check(ctx context.Context, tree *repo.Tree, g git.Repo, out io.Writer) error {
	all, err := releases(tree)
	if err != nil {
		return err
	}
	current, err := surface.Read(ctx, tree)
	if err != nil {
		return err
	}
	var problems []error
	for _, r := range all {
		problems = append(problems, r.checkSurface(tree, current, out), r.checkGoAPI(ctx, tree, g, out))
	}
	return errors.Join(problems...)
}

func (r release) checkSurface(tree *repo.Tree, current surface.Surface, out io.Writer) error {
	released, err := surface.ReadFile(r.recording(tree))
	if err != nil {
		return fmt.Errorf("recording of %s (make release-record writes it): %w", r.short(), err)
	}
	if breaks := surface.Breaks(released, current); len(breaks) > 0 {
		return fmt.Errorf("the tree breaks programs that were written against %s, which no version may do (%s):\n- %s",
			r.short(), documentFile, strings.Join(breaks, "\n- "))
	}
	fmt.Fprintf(out, "%s: all %d fields, reasons, flags, parameters, metrics and chart values are kept\n", r.short(), len(released))
	return nil
}

func (r release) checkGoAPI(ctx context.Context, tree *repo.Tree, g git.Repo, out io.Writer) error {
	if err := g.NeedHistory(ctx); err != nil {
		fmt.Fprintf(out, "%s: the Go API was not compared: %v\n", r.short(), err)
		return nil
	}
	gate := apigate.Gate{Tree: tree, Git: g, Base: r.Commit, Out: out}
	var problems []error
	for _, m := range tree.Modules {
		problems = append(problems, gate.Check(ctx, m))
	}
	return errors.Join(problems...)
}
