package volumecontext_test

import (
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
)

// Handle and context of a PersistentVolume never change. The fixtures are those that released
// commits provisioned in the lab.
func TestPersistentVolumesOfReleasedCommitsAreRead(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("testdata", "released", "*", "persistentvolumes.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no fixtures: %v", err)
	}
	for _, file := range files {
		var list corev1.PersistentVolumeList
		text, err := os.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(text, &list)
		}
		if err != nil || len(list.Items) == 0 {
			t.Fatalf("%s has no volumes: %v", file, err)
		}
		for _, volume := range list.Items {
			source := volume.Spec.CSI
			if h, err := handle.Parse(source.VolumeHandle); err != nil || h.String() != source.VolumeHandle {
				t.Errorf("%s: handle %s is read as %s: %v", file, source.VolumeHandle, h, err)
			}
			if _, err := volumecontext.Decode(source.VolumeAttributes); err != nil {
				t.Errorf("%s: %s: %v", file, volume.Name, err)
			}
		}
	}
}
