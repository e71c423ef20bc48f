package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// The two labs.
const fastLab, fullLab = "fast", "full"

// e2e is one run of suites.
type e2e struct {
	cmd *cobra.Command
	// suites, lab and fresh are the command's flags.
	suites []string
	lab    string
	fresh  bool
	// options lack the lab's directory and the commit.
	options suite.Options
}

func newE2E() *cobra.Command {
	e := &e2e{}
	e.cmd = &cobra.Command{
		Use:   "e2e [-- go test flags]",
		Short: "Run or resume the suites, in labs of their own; KEEP=1 keeps the last",
		RunE:  func(_ *cobra.Command, args []string) error { return e.run(args) },
	}
	e.cmd.Flags().StringSliceVar(&e.suites, "suites", nil, "run these, in this order, instead of all")
	e.cmd.Flags().StringVar(&e.lab, "lab", "", "fast or full: run the named suites in that lab; without --suites, run the suites of that lab")
	e.cmd.Flags().BoolVar(&e.fresh, "fresh", false, "start over, instead of resuming a run that has not passed")
	return withKubernetesFlag(e.cmd)
}

// labOf returns the lab in which a test runs.
func (e *e2e) labOf(test suite.Test) string {
	switch {
	case e.lab != "" && len(e.suites) > 0:
		return e.lab
	case test.Fast():
		return fastLab
	}
	return fullLab
}

func (e *e2e) run(flags []string) error {
	if e.lab = strings.ToLower(e.lab); e.lab != "" && e.lab != fastLab && e.lab != fullLab {
		return fmt.Errorf("--lab %q: must be %s or %s", e.lab, fastLab, fullLab)
	}
	if err := (plan{storageNodes: 1}).check(); err != nil {
		return err
	}
	root, err := repo.Root()
	if err != nil {
		return err
	}
	tests, err := suite.Choose(root, e.suites)
	if err != nil {
		return err
	}
	tests = slices.DeleteFunc(tests, func(t suite.Test) bool { return e.lab != "" && e.labOf(t) != e.lab })
	if len(e.suites) == 0 && !prepare.HasZFS() {
		fmt.Fprintln(e.cmd.OutOrStdout(), "e2e           leaving out the suites that need ZFS, which the lab does not build for this kernel")
		tests = slices.DeleteFunc(tests, suite.Test.NeedsZFS)
	}

	run, err := e.describe()
	if err != nil {
		return err
	}
	file := suite.ResultsFile(filepath.Join(root, "dist", "e2e"), run)
	if len(flags) > 0 {
		file = "" // flags may leave out parts of a test, which must not count as passed later
	} else if e.fresh {
		if err := os.RemoveAll(file); err != nil {
			return err
		}
	}
	results, err := suite.OpenResults(file)
	if err != nil {
		return err
	}
	out, pending := e.cmd.OutOrStdout(), results.Pending(tests)
	if done := len(tests) - len(pending); done > 0 {
		fmt.Fprintf(out, "e2e           resuming after %d of %d tests (FRESH=1 starts over)\n", done, len(tests))
	}
	if err := suite.Prepare(e.cmd.Context(), out, pending); err != nil {
		return err
	}
	e.options = suite.Options{Repo: root, Flags: flags, Out: out, Err: e.cmd.ErrOrStderr(), Ended: func(test suite.Test, outcome suite.Outcome) error {
		if e.cmd.Context().Err() != nil {
			return nil //nolint:nilerr // a test that was interrupted has not failed
		}
		return results.Add(test, outcome)
	}}
	if err := errors.Join(e.runAll(pending), results.Print(out, tests, e.labOf)); err != nil {
		return fmt.Errorf("%w\nNext: the same command runs what has not passed. %s=1 keeps the lab of the first failure", err, envKeep)
	}
	return os.RemoveAll(file)
}

// describe lists what tells this run from others. Only a run with the same description is resumed.
func (e *e2e) describe() (string, error) {
	labDir, err := cache.LabDir()
	if err != nil {
		return "", err
	}
	flags := []string{labDir, e.lab, strings.Join(e.suites, ",")}
	return strings.Join(slices.Concat(flags, labVariables()), "\n"), nil
}

// labVariables returns the lab's environment variables that have a value, as sorted NAME=value pairs.
func labVariables() []string {
	var variables []string
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "DISTORT_") && value != "" {
			variables = append(variables, variable)
		}
	}
	slices.Sort(variables)
	return variables
}

// runAll starts a new lab for each change of its kind, and after each failure.
func (e *e2e) runAll(tests []suite.Test) error {
	var failures []error
	repeated := false
	for len(tests) > 0 {
		end := 1
		for end < len(tests) && e.labOf(tests[end]) == e.labOf(tests[0]) && tests[end].StorageNodes() == tests[0].StorageNodes() {
			end++
		}
		left, err := e.runInOneLab(tests[:end])
		tests = slices.Concat(left, tests[end:])
		failed, ofATest := errors.AsType[*suite.FailedError](err)
		switch {
		case err == nil:
		case !ofATest || e.cmd.Context().Err() != nil || os.Getenv(envKeep) != "":
			return errors.Join(append(failures, err)...)
		case errors.Is(err, lab.ErrEmulation) && !errors.Is(err, lab.ErrPanicked) && !repeated:
			// What else a kernel dies of may be our doing, and fails the run.
			fmt.Fprintf(e.options.Err, "e2e           %v\ne2e           once more, in a new lab\n", err)
			tests, repeated = slices.Insert(tests, 0, failed.Test), true
		default:
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

func (e *e2e) runInOneLab(tests []suite.Test) (left []suite.Test, err error) {
	p := plan{storageNodes: tests[0].StorageNodes(), fast: e.labOf(tests[0]) == fastLab, disk: suite.ImageDisk(tests)}
	p.count = slices.ContainsFunc(tests, suite.Test.CountsInstructions)
	options := e.options
	options.Commit, err = repo.Commit(e.cmd.Context(), options.Repo)
	if err != nil {
		return tests, err
	}
	var logDir string
	err = withLab(e.cmd, p, func(ctx context.Context, l *lab.Lab) error {
		logDir = l.LogDir()
		return l.UntilPanic(ctx, func(ctx context.Context) (err error) {
			options.Lab = l.Dir()
			left, err = suite.Run(ctx, options, tests)
			return err
		})
	})
	if failed, ofATest := errors.AsType[*suite.FailedError](err); ofATest && os.Getenv(envKeep) == "" {
		err = errors.Join(err, keepLogs(options, failed.Test, logDir))
	}
	return left, err
}

// keepLogs copies the logs of a failed test, since the next lab overwrites them.
func keepLogs(o suite.Options, test suite.Test, logDir string) error {
	kept := filepath.Join(o.Repo, "dist", "e2e", "logs", test.String())
	if err := os.RemoveAll(kept); err != nil {
		return fmt.Errorf("remove the logs of an earlier failure: %w", err)
	}
	if err := os.CopyFS(kept, os.DirFS(logDir)); err != nil {
		return fmt.Errorf("keep the logs of %s: %w", test, err)
	}
	fmt.Fprintf(o.Err, "e2e           the logs of %s are kept in %s\n", test, kept)
	return nil
}
