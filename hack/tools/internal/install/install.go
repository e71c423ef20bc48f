// Package install tests that go install works for the programs of a commit. A bare clone
// of HEAD stands in for GitHub, and the go command runs outside the checkout.
package install

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/module"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// downloading matches the progress lines of the go command.
var downloading = regexp.MustCompile(`(?m)^go: downloading .*\n`)

// Run installs every program at HEAD, checks which siblings it was built with, and starts
// it. Uncommitted changes play no part.
func Run(ctx context.Context, g git.Repo, out io.Writer) error {
	head, err := g.LastCommit(ctx, "HEAD")
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "distort-install-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	env, err := serve(ctx, g, scratch)
	if err != nil {
		return err
	}
	programs, err := g.Files(ctx, "HEAD", "modules/*/cmd/*/main.go")
	if err != nil {
		return err
	}
	if len(programs) == 0 {
		return fmt.Errorf("%s has no program in modules/*/cmd", g.Dir)
	}
	for _, main := range programs {
		program := path.Dir(main)
		target := repo.ModulePrefix + program + "@" + head.Hash[:12]
		fmt.Fprintln(out, "go install", target)
		cmd := exec.CommandContext(ctx, "go", "install", "-modcacherw", target)
		cmd.Dir, cmd.Env = scratch, env
		if said, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("go install %s (after a change of a sibling, run make pin and commit): %w\n%s", target, err, downloading.ReplaceAll(said, nil))
		}
		binary := filepath.Join(scratch, "bin", path.Base(program))
		if err := checkSiblings(ctx, g, path.Dir(path.Dir(program)), binary); err != nil {
			return err
		}
		if said, err := exec.CommandContext(ctx, binary, "--help").CombinedOutput(); err != nil {
			return fmt.Errorf("%s --help: %w\n%s", path.Base(program), err, said)
		}
	}
	return nil
}

// serve clones HEAD into scratch, and returns the environment in which the go command
// takes our modules from there. They go into a module cache of their own, because a cache
// keeps a version for ever. Other modules are copied from the user's cache, where they
// were verified; with -trimpath the build cache does not care where they are.
func serve(ctx context.Context, g git.Repo, scratch string) ([]string, error) {
	clone := filepath.Join(scratch, "distort.git")
	if err := g.CloneBare(ctx, clone); err != nil {
		return nil, err
	}
	settings, err := exec.CommandContext(ctx, "go", "env", "GOMODCACHE", "GOPROXY").Output()
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	cache, proxy, _ := strings.Cut(strings.TrimSpace(string(settings)), "\n")
	ours := strings.TrimSuffix(repo.ModulePrefix, "/")
	return append(os.Environ(),
		"GOWORK=off",
		"GOBIN="+filepath.Join(scratch, "bin"),
		"GOMODCACHE="+filepath.Join(scratch, "modules"),
		"GOPROXY=file://"+filepath.ToSlash(cache)+"/cache/download,"+proxy,
		"GONOPROXY="+path.Dir(ours),
		"GOSUMDB=off",
		"GIT_ALLOW_PROTOCOL=file",
		"GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://"+filepath.ToSlash(clone)+".insteadOf",
		"GIT_CONFIG_VALUE_0=https://"+ours,
	), nil
}

// checkSiblings compares the siblings in a program with the go.sum of its module, which
// go install does not read.
func checkSiblings(ctx context.Context, g git.Repo, dir, binary string) error {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return err
	}
	var problems []error
	for _, dep := range info.Deps {
		if !strings.HasPrefix(dep.Path, repo.ModulePrefix) {
			continue
		}
		text, err := g.Show(ctx, "HEAD", dir+"/go.sum")
		if err != nil {
			return err
		}
		sums, err := repo.ParseSums(text)
		if err != nil {
			return err
		}
		if have := sums[module.Version{Path: dep.Path, Version: dep.Version}]; have != dep.Sum {
			problems = append(problems, fmt.Errorf("%s/go.sum has %q for %s %s, and the go command computed %q: run make pin and commit", dir, have, dep.Path, dep.Version, dep.Sum))
		}
	}
	return errors.Join(problems...)
}
