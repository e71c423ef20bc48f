package publishcontext

import (
	"os"
	"path/filepath"
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// A VolumeAttachment keeps its publish context until the volume is detached, so a node reads
// those of every released commit. The fixtures are from the lab.
func TestContextsOfReleasedCommitsAreReadWhole(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("testdata", "released", "*", "volumeattachments.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no fixtures: %v", err)
	}
	for _, file := range files {
		var list storagev1.VolumeAttachmentList
		text, err := os.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(text, &list)
		}
		if err != nil || len(list.Items) == 0 {
			t.Fatalf("%s has no attachments: %v", file, err)
		}
		for _, attachment := range list.Items {
			c, err := Decode(attachment.Status.AttachmentMetadata)
			if err != nil {
				t.Fatalf("%s: %s: %v", file, attachment.Name, err)
			}
			again, err := c.Encode()
			if err != nil {
				t.Fatalf("%s: %s: %v", file, attachment.Name, err)
			}
			for key, want := range attachment.Status.AttachmentMetadata {
				if again[key] != want {
					t.Errorf("%s: %s: %s is read as %q, and is %q", file, attachment.Name, key, again[key], want)
				}
			}
		}
	}
}
