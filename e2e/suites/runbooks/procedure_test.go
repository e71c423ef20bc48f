package runbooks

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/repo/pages"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// procedure is a section of a page, as far as the test has not read it yet.
type procedure struct {
	w     *world.World
	root  string
	steps []pages.Block
}

// follow runs a section of a page of docs/operations as a subtest, which must take all its commands.
func follow(w *world.World, page, section string, run func(*world.World, *procedure)) {
	w.Part(section, func(w *world.World) {
		root, err := repo.Root()
		w.Must(err)
		read, err := pages.Read(root, "docs/operations/"+page)
		w.Must(err)
		p := &procedure{w: w, root: root, steps: read.Steps(section)}
		run(w, p)
		for _, left := range p.steps {
			w.T.Errorf("%s: the test does not run %q", left.Position(), left.Text)
		}
	})
}

// next takes the next command. The words only prove that test and page are at the same step.
func (p *procedure) next(words string) step {
	p.w.T.Helper()
	if len(p.steps) == 0 {
		p.w.T.Fatalf("the section ends before a command with %q", words)
	}
	s := step{procedure: p, Block: p.steps[0]}
	if p.steps = p.steps[1:]; !strings.Contains(s.Text, words) {
		p.w.T.Fatalf("%s: the next command is %q, and the test expects one with %q", s.Position(), s.Text, words)
	}
	return s
}

// step is a command of a page.
type step struct {
	*procedure
	pages.Block
	// node is where it is typed; empty means the administrator's machine.
	node string
	code int
}

// with replaces an example name.
func (s step) with(name, value string) step {
	s.w.T.Helper()
	word := regexp.MustCompile(`\b` + name + `\b`)
	if !word.MatchString(s.Text) {
		s.w.T.Fatalf("%s: %q has no %s", s.Position(), s.Text, name)
	}
	s.Text = word.ReplaceAllLiteralString(s.Text, value)
	return s
}

func (s step) on(node string) step {
	s.node = node
	return s
}

// exits expects another exit code than 0.
func (s step) exits(code int) step {
	s.code = code
	return s
}

// run returns what the command has printed, which must match all patterns.
func (s step) run(patterns ...string) string {
	s.w.T.Helper()
	return s.start()(patterns...)
}

// start is run in the background. Its result waits for the end of the command.
func (s step) start() (wait func(patterns ...string) string) {
	var out string
	terminal, done := s.terminal(), make(chan error, 1)
	go func() {
		var err error
		out, err = terminal(s.w.T.Context())
		done <- err
	}()
	return func(patterns ...string) string {
		s.w.T.Helper()
		var err error
		s.w.Must(s.w.Eventually(s.w.T.Context(), s.Text+" ends", func(context.Context) (string, error) {
			select {
			case err = <-done:
				return "", nil
			default:
				return "it runs", nil
			}
		}))
		s.w.T.Logf("%s: %s\n%s", s.Position(), s.Text, out)
		s.w.Must(err)
		if pattern := missing(out, patterns); pattern != "" {
			s.w.T.Fatalf("the output does not match %q", pattern)
		}
		return out
	}
}

// until repeats the command until it has its exit code and its output matches all patterns.
func (s step) until(patterns ...string) string {
	s.w.T.Helper()
	var out string
	terminal := s.terminal()
	s.w.Must(s.w.Eventually(s.w.T.Context(), fmt.Sprintf("%s prints %q", s.Text, patterns), func(ctx context.Context) (string, error) {
		var err error
		if out, err = terminal(ctx); err != nil || missing(out, patterns) != "" {
			return fmt.Sprintf("it prints %q: %v", out, err), nil
		}
		return "", nil
	}))
	s.w.T.Logf("%s: %s\n%s", s.Position(), s.Text, out)
	return out
}

// terminal returns a function that gives the command to a shell, and checks its exit code.
func (s step) terminal() func(context.Context) (string, error) {
	script := fmt.Sprintf("exec 2>&1\n%s\ncode=$?; [ $code = %d ] || { echo exit code $code; exit 1; }", s.Text, s.code)
	output := s.w.Terminal().In(s.root).Output
	if s.node != "" {
		guest, err := s.w.Lab.Guest(s.node)
		s.w.Must(err)
		output = func(ctx context.Context, program string, args ...string) (string, error) {
			return guest.Output(ctx, append([]string{program}, args...)...)
		}
	}
	return func(ctx context.Context) (string, error) {
		out, err := output(ctx, "sh", "-c", script)
		return strings.TrimSpace(out), err
	}
}

// missing returns the first pattern that a text does not match.
func missing(text string, patterns []string) string {
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			return pattern
		}
	}
	return ""
}

// find returns what the first group of a pattern matches in the output of a command.
func find(w *world.World, out, pattern string) string {
	w.T.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(out)
	if match == nil {
		w.T.Fatalf("%q does not match:\n%s", pattern, out)
	}
	return match[1]
}
