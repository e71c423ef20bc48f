package repo

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestNoGoFileIsCopiedByHand(t *testing.T) {
	root, err := Root()
	if err != nil {
		t.Fatal(err)
	}
	pathByContent := map[string]string{}
	err = filepath.WalkDir(filepath.Join(root, "modules"), func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		content := string(data)
		if strings.HasPrefix(content, "// Code generated ") {
			return nil
		}
		if other, found := pathByContent[content]; found {
			t.Errorf("%s is identical to %s: let hack/copies write one from the other", path, other)
		}
		pathByContent[content] = path
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(pathByContent) == 0 {
		t.Error("the modules have no Go files")
	}
}
