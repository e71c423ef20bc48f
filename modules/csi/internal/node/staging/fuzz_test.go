package staging_test

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

func FuzzARecordThatIsReadIsSavedWhole(f *testing.F) {
	released, _ := filepath.Glob("testdata/released/*/*.json")
	for _, path := range released {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		dir := t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, "record.json"), text, 0o600))
		store := staging.New(dir)
		all, err := store.List()
		if err != nil && !errors.Is(err, staging.ErrCorrupt) {
			t.Errorf("error of no kind: %v", err)
		}
		for _, r := range all {
			must(t, store.Save(r))
			if again, _, err := store.Load(r.VolumeHandle); err != nil || !reflect.DeepEqual(again, r) {
				t.Errorf("%+v is read back as %+v, %v", r, again, err)
			}
		}
	})
}
