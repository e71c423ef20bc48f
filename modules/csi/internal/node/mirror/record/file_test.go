package record

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/distort-io/distort/modules/api/handle"
)

var volume = handle.Handle{Kind: handle.VolumeMirror, Name: "pvc-1", UID: "00000000-0000-4000-8000-000000000001"}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fill makes each write of the volume's file in a directory fail, until the result is called.
func fill(t *testing.T, dir string) (free func()) {
	aside := filepath.Join(dir, volume.UID+".json"+asideSuffix)
	must(t, os.MkdirAll(filepath.Join(aside, "full"), 0o700))
	return func() { must(t, os.RemoveAll(aside)) }
}

// reopen returns the file that the next process finds, and checks its generation. 0 means that there is none.
func reopen(t *testing.T, store Store, generation int) *File {
	t.Helper()
	files, err := store.Files()
	must(t, err)
	f := cmp.Or(files[volume], store.File(volume))
	if got := cmp.Or(f.Load(), &State{}).Generation; got != generation {
		t.Fatalf("the next process finds generation %d, want %d", got, generation)
	}
	return f
}

func TestTheLastStateCountsWhereverItWasSaved(t *testing.T) {
	store := Store{Dir: t.TempDir(), Fallback: t.TempDir()}
	next := func(s *State) { s.Generation++ }
	must(t, store.File(volume).Save(&State{Volume: volume.String(), Generation: 1}))

	free := fill(t, store.Dir)
	must(t, reopen(t, store, 1).Change(next))
	reopen(t, Store{Dir: store.Dir}, 0)

	freeFallback := fill(t, store.Fallback)
	f := reopen(t, store, 2)
	if err := f.Change(next); err == nil || f.Load().Generation != 2 {
		t.Errorf("without any space, the state is %+v: %v", f.Load(), err)
	}
	freeFallback()

	free()
	must(t, reopen(t, store, 2).Change(next))
	reopen(t, Store{Dir: store.Dir}, 3)

	fill(t, store.Dir)
	must(t, reopen(t, store, 3).Change(next))
	must(t, reopen(t, store, 4).Remove())
	reopen(t, store, 0)
}

// The file has each field that version 0.2.0 writes, and was written by that version's code.
func TestTheStateOfAReleasedVersionIsRead(t *testing.T) {
	text, err := os.ReadFile("testdata/0.2.0.json")
	must(t, err)
	f, whole := Store{}.parse(text)
	if !whole {
		t.Fatal("the file is taken for damaged")
	}
	again, err := json.Marshal(f.Load())
	must(t, err)
	var was, now map[string]json.RawMessage
	must(t, errors.Join(json.Unmarshal(text, &was), json.Unmarshal(again, &now)))
	delete(was, "intact") // without it, those replicas are compared as a whole
	if !reflect.DeepEqual(was, now) {
		t.Errorf("read\n%s\nas\n%s", text, again)
	}
}
