package reference

import (
	"errors"
	"fmt"
	"go/ast"
	"regexp"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// keyKind is what Kubernetes uses a key as.
type keyKind string

const (
	annotation keyKind = "Annotation"
	label      keyKind = "Label"
	finalizer  keyKind = "Finalizer"
	taint      keyKind = "Taint"
)

var keyKinds = []keyKind{annotation, label, finalizer, taint}

// key is an annotation, label, finalizer or taint with our prefix.
type key struct {
	name                           string
	kind                           keyKind
	objects, setter, value, effect string
}

// chartKeys are the keys that no program reads or writes, so that no constant describes them.
var chartKeys = []key{{
	name:    "storage.distort.io/storage-node",
	kind:    label,
	objects: "Node",
	setter:  "an administrator",
	value:   "`true`",
	effect:  "Makes the node a storage node: the chart runs distort-agent there. The chart's value `agent.nodeSelector` can select nodes by another label.",
}}

// keyForm is what the doc comment of a key's constant looks like. The page omits later paragraphs.
const keyForm = `
	// NAME does this. The first paragraph is the key's effect.
	//
	//   - Annotation on: the kinds of objects (or "Label on", "Finalizer on", "Taint on")
	//   - Set by: "an administrator", or a program such as distort-manager or ` + "`kubectl distort move`" + `
	//   - Value: its form and meaning (a finalizer has none)`

// ourProgram matches a setter that begins with one of our programs.
var ourProgram = regexp.MustCompile("^(distort-(manager|agent|csi)|`kubectl distort )")

func (k key) setByAdministrator() bool { return strings.HasPrefix(k.setter, "an administrator") }

// describedKeys returns the keys of the programs and the chart, sorted by name.
func describedKeys(tree *repo.Tree) ([]key, error) {
	keys := slices.Clone(chartKeys)
	var faults []error
	err := eachFile(tree, "modules", func(path string, f *ast.File) error {
		for _, c := range constants(f) {
			if !isKey(c.value) {
				continue
			}
			k := parseKey(c)
			if err := k.check(); err != nil {
				faults = append(faults, fmt.Errorf("%s: the comment of %s %w", path, c.name, err))
			}
			keys = append(keys, k)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(faults) > 0 {
		return nil, fmt.Errorf("%w\nwrite it in this form:%s", errors.Join(faults...), keyForm)
	}
	slices.SortStableFunc(keys, func(a, b key) int { return strings.Compare(a.name, b.name) })
	return keys, nil
}

// parseKey reads a comment in keyForm. What the comment lacks stays empty.
func parseKey(c constant) key {
	effect, rest, _ := strings.Cut(c.comment, "\n\n")
	list, _, _ := strings.Cut(rest, "\n\n")
	items := listItems(list)
	k := key{name: c.value, setter: items["Set by"], value: items["Value"], effect: capitalized(said(c.name, effect))}
	for _, kind := range keyKinds {
		if objects, ok := items[string(kind)+" on"]; ok {
			k.kind = kind
			k.objects = objects
		}
	}
	return k
}

// listItems returns the text of each item "- name: text" of a list in a doc comment, by its name.
func listItems(list string) map[string]string {
	items := map[string]string{}
	for item := range strings.SplitSeq("\n"+list, "\n  - ") {
		name, text, _ := strings.Cut(item, ":")
		items[name] = strings.Join(strings.Fields(text), " ")
	}
	return items
}

func capitalized(s string) string {
	if s == "" {
		return ""
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// check returns the first thing that a reader would miss.
func (k key) check() error {
	switch {
	case k.effect == "":
		return errors.New("does not say what effect the key has")
	case k.objects == "":
		return errors.New("does not say on which objects the key stands")
	case !k.setByAdministrator() && !ourProgram.MatchString(k.setter):
		return errors.New("does not say whether an administrator or a program sets the key")
	case k.value == "" && k.kind != finalizer:
		return errors.New("does not say what the key's value is")
	}
	return nil
}
