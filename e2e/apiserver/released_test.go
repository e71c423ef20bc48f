package apiserver

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The fixtures are the objects that released commits had in the lab, with volumes of every
// kind attached. Today's CRDs accept them, and today's Go types keep all that they say.
func TestObjectsOfReleasedCommitsOpenWhole(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("testdata", "released", "*", "distort.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no fixtures: %v", err)
	}
	c := anyKind(t)
	for _, file := range files {
		var list unstructured.UnstructuredList
		text, err := os.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(text, &list)
		}
		if err != nil {
			t.Fatal(err)
		}
		kinds := map[string]bool{}
		for _, stored := range list.Items {
			kinds[stored.GetKind()] = true
			t.Run(stored.GetKind()+"/"+stored.GetName(), func(t *testing.T) {
				sameContent(t, "the API server", &stored, restore(t, c, &stored))
				sameContent(t, "the Go type", &stored, throughGoType(t, &stored))
			})
		}
		want := []string{"NVMeDevice", "NVMeDeviceClaim", "NVMePartition", "NVMeVolumeAttachment", "RDMAStorageNode", "Snapshot", "StorageNode", "Volume"}
		if strings.HasSuffix(filepath.Dir(file), "-mirrors") {
			want = []string{"NVMeDevice", "NVMeDeviceClaim", "NVMePartition", "NVMeVolumeAttachment", "RDMAStorageNode", "VolumeMirror"}
		}
		if diff := cmp.Diff(want, slices.Sorted(maps.Keys(kinds))); diff != "" {
			t.Errorf("%s: kinds (-want +got):\n%s", file, diff)
		}
	}
}

// restore writes spec and status to the API server, and returns what it has kept.
func restore(t *testing.T, c client.Client, stored *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	strict := client.FieldValidation(metav1.FieldValidationStrict)
	object := stored.DeepCopy()
	object.SetResourceVersion("")
	object.SetFinalizers(nil)
	if err := c.Create(t.Context(), object, strict); err != nil {
		t.Fatal(err)
	}
	object.Object["status"] = stored.DeepCopy().Object["status"]
	updated := c.Status().Update(t.Context(), object, strict)
	if err := c.Delete(t.Context(), object.DeepCopy()); err != nil || updated != nil {
		t.Fatalf("write the status: %v; delete: %v", updated, err)
	}
	return object
}

func throughGoType(t *testing.T, stored *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	typed, err := server.client.Scheme().New(stored.GroupVersionKind())
	if err != nil {
		t.Fatal(err)
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(stored.Object, typed, true); err != nil {
		t.Fatal(err)
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		t.Fatal(err)
	}
	return &unstructured.Unstructured{Object: content}
}

func sameContent(t *testing.T, through string, want, got *unstructured.Unstructured) {
	t.Helper()
	for _, part := range []string{"spec", "status"} {
		if diff := cmp.Diff(want.Object[part], got.Object[part]); diff != "" {
			t.Errorf("%s through %s (-stored +read):\n%s", part, through, diff)
		}
	}
}
