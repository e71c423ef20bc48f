package apiserver

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/distort-io/distort/e2e/internal/repo"
)

// TestExamples: the API server takes each object strictly, and the index names each file.
func TestExamples(t *testing.T) {
	root, err := repo.Root()
	if err != nil {
		t.Fatal(err)
	}
	read := func(file string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	files, err := filepath.Glob(filepath.Join(root, "examples", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("examples %v, %v", files, err)
	}
	c, index := anyKind(t), read(filepath.Join(root, "examples", "README.md"))
	for _, file := range files {
		if !strings.Contains(index, "("+filepath.Base(file)+")") {
			t.Errorf("examples/README.md does not link %s", file)
		}
		for document := range strings.SplitSeq(read(file), "\n---\n") {
			object := &unstructured.Unstructured{}
			if err := yaml.UnmarshalStrict([]byte(document), &object.Object); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			err := makeObject(t, c, object, client.DryRunAll)
			optional := slices.Contains([]string{"VolumeSnapshot", "VolumeSnapshotClass", "VolumeGroupSnapshot", "VolumeAttributesClass", "StorageProfile"}, object.GetKind())
			if err != nil && (!optional || !meta.IsNoMatchError(err)) {
				t.Errorf("%s: %s %s: %v", file, object.GetKind(), object.GetName(), err)
			}
		}
	}
}
