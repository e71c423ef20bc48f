package reference

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

const describedKey = `package m

// aKey does this,
// and that.
//
//   - Annotation on: Node
//   - Set by: distort-agent
//   - Value: a number
//     of bytes
//
// This is for programmers.
const aKey = "storage.distort.io/a"
`

// annotationsOf returns the page of a tree that has describedKey and one more file.
func annotationsOf(t *testing.T, path, content string) (string, error) {
	t.Helper()
	files := fstest.MapFS{"modules/m/a.go": {Data: []byte(describedKey)}, "charts/Chart.yaml": {}}
	files[path] = &fstest.MapFile{Data: []byte(content)}
	root := t.TempDir()
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	err := writeAnnotations(&repo.Tree{Root: root}, &b)
	return b.String(), err
}

func TestKeysOfAnAdministratorComeFirst(t *testing.T) {
	page, err := annotationsOf(t, "modules/m/internal/b.go", `package m
const (
	// held keeps it.
	//
	//   - Finalizer on: Volume
	//   - Set by: distort-csi
	held = "storage.distort.io/held"
	// repels keeps pods away.
	//
	//   - Taint on: Node
	//   - Set by: an administrator
	//   - Value: any
	repels = "z.storage.distort.io/repels"
)`)
	if err != nil {
		t.Fatal(err)
	}
	rest := page
	for _, want := range []string{
		"## Taints that an administrator sets",
		"| `z.storage.distort.io/repels` | Node | an administrator | any | Keeps pods away. |",
		"## Annotations that DISTORT sets\n\nDo not",
		"| `storage.distort.io/a` | Node | distort-agent | a number of bytes | Does this, and that. |",
		"## Finalizers that DISTORT sets",
		"| `storage.distort.io/held` | Volume | distort-csi | Keeps it. |",
	} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is missing or out of order in:\n%s", want, page)
		}
		rest = after
	}
	if strings.Contains(page, "no taints") {
		t.Errorf("the page denies its taint:\n%s", page)
	}
}

func TestAnIncompleteCommentIsRefused(t *testing.T) {
	for name, c := range map[string]struct{ old, replacement, want string }{
		"no effect":         {" does this,\n// and that.", "", "what effect"},
		"no objects":        {"Annotation on: Node", "Annotation on:", "on which objects"},
		"an unknown kind":   {"Annotation on", "Note on", "on which objects"},
		"no setter":         {"//   - Set by: distort-agent\n", "", "sets the key"},
		"an unknown setter": {"distort-agent", "somebody", "sets the key"},
		"no value":          {"Value:", "Worth:", "value is"},
	} {
		_, err := annotationsOf(t, "modules/m/a.go", strings.Replace(describedKey, c.old, c.replacement, 1))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestAKeyThatThePageWouldLackIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		path, content string
		refused       bool
	}{
		"a literal":           {"modules/m/b.go", `package m; var b = f("storage.distort.io/b")`, true},
		"a local constant":    {"modules/m/b.go", `package m; func f() { const b = "storage.distort.io/b" }`, true},
		"a joined key":        {"modules/m/b.go", `package m; const b = v1alpha1.DriverName + "/b"`, true},
		"a key of a template": {"charts/templates/b.yaml", `labels: {storage.distort.io/b: x}`, true},
		"a described key":     {"charts/templates/b.yaml", `message: set storage.distort.io/a.`, false},
		"an API version":      {"charts/templates/b.yaml", `apiVersion: storage.distort.io/v1alpha1`, false},
		"a socket":            {"charts/templates/b.yaml", `path: /var/lib/kubelet/plugins/storage.distort.io/csi.sock`, false},
		"a joined socket":     {"modules/m/b.go", `package m; const b = "plugins/" + v1alpha1.DriverName + "/csi.sock"`, false},
		"a key of a test":     {"modules/m/b_test.go", `package m; const b = "storage.distort.io/b"`, false},
	} {
		_, err := annotationsOf(t, c.path, c.content)
		if !c.refused {
			if err != nil {
				t.Errorf("%s: %v", name, err)
			}
			continue
		}
		want := c.path + ": storage.distort.io/b needs"
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
}
