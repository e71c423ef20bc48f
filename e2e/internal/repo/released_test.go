package repo

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAReleaseIsNamedByVersionOrCommit(t *testing.T) {
	root := t.TempDir()
	const list = "- {version: v0.0.1, commit: aaaaaaaaaa}\n- {version: v0.0.2, commit: bbbbbbbbbb}\n"
	if err := os.WriteFile(filepath.Join(root, "releases.yaml"), []byte(list), 0o644); err != nil {
		t.Fatal(err)
	}
	for wanted, want := range map[string]string{
		"": "{v0.0.2 ", "0.0.1": "{v0.0.1 ", "v0.0.1": "{v0.0.1 ", "AAAAAAA": "{v0.0.1 ",
		"0.0.3": `{ } FROM "0.0.3": must be`, "a": `{ } FROM "a": must be`,
	} {
		t.Setenv(EnvRelease, wanted)
		if got := fmt.Sprint(Released(root)); !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %s", wanted, got, want)
		}
	}
}
