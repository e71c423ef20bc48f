package staging_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// The fixtures are the directories of records that released commits wrote on the lab's nodes.
func TestRecordsOfReleasedCommitsAreReadWhole(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("testdata", "released", "*", "*.json"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no fixtures: %v", err)
	}
	byDir := map[string][]string{}
	for _, file := range files {
		byDir[filepath.Dir(file)] = append(byDir[filepath.Dir(file)], file)
	}
	for dir, files := range byDir {
		store := staging.New(dir)
		records, err := store.List()
		if err != nil || len(records) != len(files) {
			t.Fatalf("%s: %d of %d records were read: %v", dir, len(records), len(files), err)
		}
		saved := t.TempDir()
		for _, r := range records {
			if loaded, found, err := store.Load(r.VolumeHandle); err != nil || !found || !loaded.SameStage(r) {
				t.Errorf("%s is not found by its handle: %v", r.VolumeHandle, err)
			}
			h, err := handle.Parse(r.VolumeHandle)
			if err != nil {
				t.Fatal(err)
			}
			// A dataset has no device.
			if r.Identity.NQN != "" && r.Identity.UUID != identity.NamespaceUUID(h.UID) {
				t.Errorf("%s has namespace %s, today's code expects %s", r.VolumeHandle, r.Identity.UUID, identity.NamespaceUUID(h.UID))
			}
			if err := staging.New(saved).Save(r); err != nil {
				t.Fatal(err)
			}
		}
		for _, file := range files {
			keepsFields(t, file, filepath.Join(saved, filepath.Base(file)))
		}
	}
}

// keepsFields fails unless the new file has every field of the old one, with its value.
func keepsFields(t *testing.T, oldFile, newFile string) {
	t.Helper()
	var fields [2]map[string]json.RawMessage
	for i, file := range []string{oldFile, newFile} {
		text, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(text, &fields[i])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range fields[0] {
		if got := fields[1][name]; string(got) != string(want) {
			t.Errorf("%s: %s is %s after it was read and saved, and was %s", oldFile, name, got, want)
		}
	}
}
