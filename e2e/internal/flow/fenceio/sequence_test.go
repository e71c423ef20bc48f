package fenceio

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// listener is the output of a sequence, which it hears line by line.
type listener func(line string)

func (l listener) Write(p []byte) (int, error) {
	l(string(p))
	return len(p), nil
}

// runSequence runs a sequence until it has written the record last, calls meanwhile with
// each line, and returns the first line.
func runSequence(t *testing.T, path string, last int, meanwhile func(line string)) (first string, err error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	noRest := func(time.Duration) time.Duration { return 0 }
	err = Sequence(ctx, path, noRest, listener(func(line string) {
		if first == "" {
			first = line
		}
		meanwhile(line)
		if line == fmt.Sprintf(Wrote, last) {
			cancel()
		}
	}))
	return first, err
}

func overwrite(t *testing.T, path string, slot int, r Record) {
	t.Helper()
	d, err := open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer d.close()
	if err := d.write(slot, r); err != nil {
		t.Fatal(err)
	}
}

func TestASequenceGoesOnWhereItEnded(t *testing.T) {
	path := medium(t)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, last := range []int{3, Slots + 5, Slots + 6} {
		first, err := runSequence(t, path, last, func(string) {})
		if want := fmt.Sprintf(Found, found); err != nil || first != want {
			t.Fatalf("up to %d: began with %q, want %q: %v", last, first, want, err)
		}
		found = last
	}
}

func TestASequenceEndsAtARecordThatWasLost(t *testing.T) {
	path := medium(t)
	_, err := runSequence(t, path, 2*Slots, func(line string) {
		if line == fmt.Sprintf(Wrote, 10) {
			overwrite(t, path, slotOf(4), "")
		}
	})
	if want := `slot 4 has "", expected "writer=sequence number=4 slot=4"`; err == nil || err.Error() != want {
		t.Errorf("while it runs: got %v, want %s", err, want)
	}
	if first, err := runSequence(t, path, 2*Slots, func(string) {}); first != "" || err == nil || !strings.Contains(err.Error(), "slot 4 has") {
		t.Errorf("when it starts: began with %q: %v", first, err)
	}
}

func TestASequenceEndsAtAnError(t *testing.T) {
	if _, err := runSequence(t, filepath.Join(t.TempDir(), "no", "file"), 1, func(string) {}); err == nil {
		t.Error("a file in a missing directory was written")
	}
}

func TestAWriterRestsLongerAfterASlowRecord(t *testing.T) {
	for record, want := range map[time.Duration]time.Duration{
		time.Millisecond:       time.Second,
		200 * time.Millisecond: 6 * time.Second,
		5 * time.Minute:        20 * time.Second,
	} {
		if got := restAfter(record); got != want {
			t.Errorf("after a record of %s it rests for %s, want %s", record, got, want)
		}
	}
}
