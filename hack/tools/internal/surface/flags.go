package surface

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

var (
	// flagLine is a flag in pflag's help: shorthand, name, type and default.
	flagLine = regexp.MustCompile(`(?m)^  (?:(-\w),|   ) (--[\w-]+)(?: (\w+))?.*?(?:\(default (\S+)\))?$`)
	// section is a title in cobra's help with its indented lines, and commandLine is a subcommand among those lines.
	section     = regexp.MustCompile(`(?m)^(\S.*):\n((?:  .*\n)+)`)
	commandLine = regexp.MustCompile(`(?m)^  (\S+)`)
)

// readFlags builds the programs and reads commands and flags from their help.
func readFlags(ctx context.Context, tree *repo.Tree, s Surface) error {
	programs, err := filepath.Glob(filepath.Join(tree.Root, "modules", "*", "cmd", "*"))
	if err != nil {
		return err
	}
	bin, err := os.MkdirTemp("", "distort-programs-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(bin)
	if err := build(ctx, tree, bin, programs...); err != nil {
		return err
	}
	for _, program := range programs {
		if err := s.addCommand(ctx, tree, bin, []string{filepath.Base(program)}); err != nil {
			return err
		}
	}
	return nil
}

// addCommand adds a command, its flags and its subcommands.
func (s Surface) addCommand(ctx context.Context, tree *repo.Tree, bin string, words []string) error {
	command := strings.Join(words, " ")
	help, err := output(ctx, tree, filepath.Join(bin, words[0]), slices.Concat(words[1:], []string{"--help"})...)
	if err != nil {
		return err
	}
	s.add(Item{Name: "command " + command})
	flags := flagLine.FindAllStringSubmatch(help, -1)
	if len(flags) == 0 {
		return fmt.Errorf("%s --help lists no flag:\n%s", command, help)
	}
	for _, found := range flags {
		flag := Item{Name: "flag " + command + " " + found[2], Types: []string{flagType(found[3], found[4])}}
		if found[1] != "" {
			flag.Has = []string{"shorthand " + found[1]}
		}
		s.add(flag)
	}
	for _, name := range subcommands(help) {
		if err := s.addCommand(ctx, tree, bin, slices.Concat(words, []string{name})); err != nil {
			return err
		}
	}
	return nil
}

// subcommands reads cobra's help, which lists them under one title or under the titles of their groups.
func subcommands(help string) []string {
	// The description comes before the usage, and may have sections of its own.
	if _, usage, found := strings.Cut(help, "Usage:\n"); found {
		help = usage
	}
	var names []string
	for _, found := range section.FindAllStringSubmatch(help, -1) {
		title, lines := found[1], found[2]
		if slices.Contains([]string{"Aliases", "Examples", "Flags", "Global Flags"}, title) {
			continue
		}
		for _, line := range commandLine.FindAllStringSubmatch(lines, -1) {
			names = append(names, line[1])
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "help" })
}

// flagType is the type that the help names. It names none for a bool, and none for a
// TextVar, which differs from a bool by its default.
func flagType(named, byDefault string) string {
	switch {
	case named != "":
		return named
	case byDefault == "" || byDefault == "true":
		return "bool"
	}
	return "string"
}
