// Package compat compares the tree with every released commit: nothing that a program
// could rely on there may be missing here.
package compat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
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

// Record writes the recording of each release that has none, from an export of its commit.
func Record(ctx context.Context, tree *repo.Tree, g git.Repo, out io.Writer) error {
	all, err := releases(tree)
	if err != nil {
		return err
	}
	for _, r := range all {
		if _, err := os.Stat(r.recording(tree)); err == nil {
			continue
		}
		if err := r.record(ctx, g, r.recording(tree)); err != nil {
			return fmt.Errorf("record %s: %w", r.short(), err)
		}
		fmt.Fprintln(out, "wrote", r.recording(tree))
	}
	return nil
}

func (r release) record(ctx context.Context, g git.Repo, file string) error {
	if err := g.NeedHistory(ctx); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "distort-release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	if err := g.Export(ctx, r.Commit, scratch); err != nil {
		return err
	}
	exported, err := repo.Open(scratch)
	if err != nil {
		return err
	}
	found, err := surface.Read(ctx, exported)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return found.WriteFile(file)
}
