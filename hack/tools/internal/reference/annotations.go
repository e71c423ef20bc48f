package reference

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

const aboutAnnotations = `
This page lists the keys with DISTORT's prefix. Those that an administrator sets come first.
A *replica* is an NVMePartition or Volume that belongs to a VolumeMirror, and a *handle* is the ID by which Kubernetes knows a volume or snapshot.
`

// keySection is the table of one kind of keys, either an administrator's or DISTORT's.
type keySection struct {
	kind            keyKind
	byAdministrator bool
}

// writeAnnotations lists annotations, labels, finalizers and taints.
func writeAnnotations(tree *repo.Tree, b *bytes.Buffer) error {
	keys, err := describedKeys(tree)
	if err != nil {
		return err
	}
	if err := checkMentions(tree, keys); err != nil {
		return err
	}
	b.WriteString(aboutAnnotations)
	if !slices.ContainsFunc(keys, func(k key) bool { return k.kind == taint }) {
		b.WriteString("DISTORT has no taints of its own.\n")
	}
	for _, byAdministrator := range []bool{true, false} {
		for _, kind := range keyKinds {
			section := keySection{kind, byAdministrator}
			if err := section.write(b, keys); err != nil {
				return err
			}
		}
	}
	return nil
}

// write writes nothing if none of the keys belongs to the section.
func (s keySection) write(b *bytes.Buffer, keys []key) error {
	var rows [][]string
	for _, k := range keys {
		if k.kind == s.kind && k.setByAdministrator() == s.byAdministrator {
			rows = append(rows, s.row(code(k.name), k.objects, k.setter, k.value, k.effect))
		}
	}
	if len(rows) == 0 {
		return nil
	}
	if s.byAdministrator {
		fmt.Fprintf(b, "\n## %ss that an administrator sets\n", s.kind)
	} else {
		fmt.Fprintf(b, "\n## %ss that DISTORT sets\n\nDo not add, edit or remove these, unless a page of this manual tells you to.\n", s.kind)
	}
	return table(b, s.row(strings.ToLower(string(s.kind)), "on", "set by", "value", "effect"), rows)
}

func (s keySection) row(name, objects, setter, value, effect string) []string {
	if s.kind == finalizer {
		return []string{name, objects, setter, effect}
	}
	return []string{name, objects, setter, value, effect}
}
