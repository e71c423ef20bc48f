package fenceio

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

const sequenceWriter = "sequence"

// restAfter returns how long a writer rests after a record that took the given time.
// The rest grows with that time, because at a fixed rate a dozen writers use up the emulated
// processors of a slow machine, and starve kubelet. The upper limit ends the rest after an outage.
func restAfter(record time.Duration) time.Duration {
	const shortest, longest, restPerWork = time.Second, 20 * time.Second, 30
	return min(max(shortest, restPerWork*record), longest)
}

// Lines that Sequence prints, each with the number of a record.
const (
	// Found is the first line: the last record that the volume had, 0 for none.
	Found = "found %d\n"
	// Wrote follows each write that the volume has acknowledged.
	Wrote = "wrote %d\n"
)

// Sequence writes the records 1, 2, 3, ... round the slots of a device or file, by one
// descriptor, until ctx ends. It continues after the last record that is there, and reads
// every record back. It ends at the first I/O error, and at the first slot that does not
// hold what was written there last. After each record it pauses for as long as rest says.
func Sequence(ctx context.Context, path string, rest func(record time.Duration) time.Duration, out io.Writer) error {
	if err := createIfMissing(path); err != nil {
		return err
	}
	d, err := open(path)
	if err != nil {
		return err
	}
	defer d.close()
	last, err := lastInSequence(d)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, Found, last)
	for number := last + 1; ctx.Err() == nil; number++ {
		began := time.Now()
		if err := expect(d, number-Slots); err != nil {
			return err
		}
		if err := d.write(slotOf(number), inSequence(number)); err != nil {
			return err
		}
		fmt.Fprintf(out, Wrote, number)
		if err := expect(d, number); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
		case <-time.After(rest(time.Since(began))):
		}
	}
	return nil
}

// slotOf also takes the numbers below 1, which stand for slots that were never written.
func slotOf(number int) int { return (number + Slots) % Slots }

func inSequence(number int) Record {
	if number < 1 {
		return ""
	}
	return NewRecord(sequenceWriter, number, slotOf(number))
}

// expect reads the slot of a record, which it must hold.
func expect(d *device, number int) error {
	got, err := d.read(slotOf(number))
	if err == nil && got != inSequence(number) {
		err = fmt.Errorf("slot %d has %q, expected %q", slotOf(number), got, inSequence(number))
	}
	return err
}

// lastInSequence returns the highest number on the device, and checks that the slots hold
// the records before it.
func lastInSequence(d *device) (int, error) {
	last, records := 0, make([]Record, Slots)
	for slot := range records {
		var err error
		if records[slot], err = d.read(slot); err != nil {
			return 0, err
		}
		var number int
		if _, err := fmt.Sscanf(string(records[slot]), "writer="+sequenceWriter+" number=%d", &number); err == nil {
			last = max(last, number)
		}
	}
	for number := last; number > last-Slots; number-- {
		if got := records[slotOf(number)]; got != inSequence(number) {
			return 0, fmt.Errorf("slot %d has %q, expected %q: the last record is %d", slotOf(number), got, inSequence(number), last)
		}
	}
	return last, nil
}

// createIfMissing creates a file of empty slots, durably.
func createIfMissing(path string) error {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.WriteFile(path, make([]byte, Slots*BlockSize), 0o644); err != nil {
		return err
	}
	for _, name := range []string{path, filepath.Dir(path)} {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		if err := errors.Join(file.Sync(), file.Close()); err != nil {
			return err
		}
	}
	return nil
}
