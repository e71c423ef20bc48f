package reference

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

var (
	// prefixed matches a name with our prefix: a key or an API version.
	prefixed   = regexp.MustCompile(`[a-z][a-z0-9.-]*\.distort\.io/\w([\w.-]*\w)?`)
	apiVersion = regexp.MustCompile(`/v\d+((alpha|beta)\d+)?$`)
	// joinedPrefix matches Go that joins the name of the driver or of the API group with the strings around it.
	joinedPrefix = regexp.MustCompile(`(" *\+ *)?(\w+\.)?(DriverName|GroupVersion\.Group) *\+ *"/`)
)

// pluginFolder is the driver's folder below kubelet's. The paths of its files look like keys.
const pluginFolder = "plugins/storage.distort.io/"

// keysIn returns the keys that a text mentions.
func keysIn(text string) []string {
	text = joinedPrefix.ReplaceAllString(text, "storage.distort.io/")
	text = strings.ReplaceAll(text, pluginFolder, "")
	return slices.DeleteFunc(prefixed.FindAllString(text, -1), apiVersion.MatchString)
}

func isKey(text string) bool { return slices.Contains(keysIn(text), text) }

// checkMentions fails for each key that the programs or the chart mention, and that is not described.
func checkMentions(tree *repo.Tree, described []key) error {
	known := map[string]bool{}
	for _, k := range described {
		known[k.name] = true
	}
	root := os.DirFS(tree.Root)
	var faults []error
	visit := func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !isSource(file) {
			return err
		}
		content, err := fs.ReadFile(root, file)
		if err != nil {
			return err
		}
		for _, name := range keysIn(string(content)) {
			if !known[name] {
				faults = append(faults, fmt.Errorf("%s: %s needs a documented constant with the whole key, or an entry in chartKeys", file, name))
			}
		}
		return nil
	}
	for _, dir := range []string{"modules", "charts"} {
		if err := fs.WalkDir(root, dir, visit); err != nil {
			return err
		}
	}
	return errors.Join(faults...)
}

// isSource reports whether a file is part of a program or of the chart, and not of their tests or documents.
func isSource(file string) bool {
	if strings.HasSuffix(file, "_test.go") || strings.Contains(file, "/testdata/") {
		return false
	}
	return slices.Contains([]string{".go", ".yaml", ".json", ".tpl", ".txt"}, path.Ext(file))
}
