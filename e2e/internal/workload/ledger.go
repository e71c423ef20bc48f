package workload

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// The ledger has Slots records, each in a chunk of its own, and is flushed after every PerFlush writes.
const (
	Slots    = 60
	PerFlush = 12
)

// keepLedger prints the slots that it finds, and then overwrites them in turn. It reads back what each
// flush has covered, because a lost write would otherwise be overwritten before the next pod looks.
func (v *volume) keepLedger(_ context.Context, done func()) error {
	a, err := v.open("ledger", Slots*chunk)
	if err != nil {
		return err
	}
	found, err := a.records(0, Slots)
	if err != nil {
		return err
	}
	fmt.Fprintln(v.out, strings.Join(append([]string{"ledger"}, found...), "\nhas ")+"\nbegun")
	file, record := a.cached, a.buffer[:page]
	if v.raw {
		file = a.direct
	}
	return every(time.Second, done, func(n int) error {
		slot := n % Slots
		clear(record)
		copy(record, fmt.Sprint(slot, v.pod, n))
		if _, err := file.WriteAt(record, a.offset+int64(slot)*chunk); err != nil {
			return err
		}
		if fmt.Fprintln(v.out, "wrote", n); (n+1)%PerFlush != 0 {
			return nil
		}
		if err := file.Sync(); err != nil {
			return err
		}
		fmt.Fprintln(v.out, "flushed", n)
		flushed, err := a.records(slot+1-PerFlush, slot+1)
		if err == nil {
			fmt.Fprintln(v.out, "reads", strings.Join(flushed, " "))
		}
		return err
	})
}

// records reads a range of slots from the volume, and leaves out the empty ones.
func (a *area) records(from, to int) (records []string, err error) {
	for slot := from; slot < to; slot++ {
		if _, err := a.direct.ReadAt(a.buffer[:page], a.offset+int64(slot)*chunk); err != nil {
			return nil, err
		}
		if record := strings.TrimRight(string(a.buffer[:page]), "\x00"); record != "" {
			records = append(records, record)
		}
	}
	return records, nil
}
