package prepare

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// A component with another version of anything that client-go imports has all of client-go
// compiled once more, which takes a cold lab minutes.
func TestComponentsShareClientGoWithTheWorkspace(t *testing.T) {
	root, err := repo.Root()
	if err != nil {
		t.Fatal(err)
	}
	out, err := command.Runner{Dir: root}.Output(t.Context(), "go", "list", "-deps", "-f", "{{with .Module}}{{.Path}} {{.Version}}{{end}}", "k8s.io/client-go/kubernetes")
	if err != nil {
		t.Fatal(err)
	}
	workspace := versions(out)
	if workspace["k8s.io/api"] == "" {
		t.Fatalf("client-go does not import k8s.io/api: %v", workspace)
	}
	for _, c := range []component{sidecars, etcd, compiledKubernetes()} {
		path := filepath.Join("e2e", "components", c.module, "go.mod")
		text, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		var required strings.Builder
		for _, block := range strings.Split(string(text), "require (")[1:] {
			lines, _, _ := strings.Cut(block, "\n)")
			required.WriteString(lines)
		}
		for module, version := range versions(required.String()) {
			if want, shared := workspace[module]; shared && version != want {
				t.Errorf("%s requires %s %s, the workspace has %s: require that version, and exclude newer ones", path, module, version, want)
			}
		}
		if c.module == StepKubernetes && !strings.Contains(required.String(), "k8s.io/kubernetes v"+compiledVersion+"\n") {
			t.Errorf("%s does not require Kubernetes %s, which its programs say they are", path, compiledVersion)
		}
	}
}

// versions reads lines that begin with a module and its version.
func versions(lines string) map[string]string {
	found := map[string]string{}
	for line := range strings.Lines(lines) {
		if fields := strings.Fields(line); len(fields) >= 2 {
			found[fields[0]] = fields[1]
		}
	}
	return found
}
