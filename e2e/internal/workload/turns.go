package workload

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// sharer is one of several pods that use a directory at once.
type sharer struct {
	dir, name string
	out       io.Writer
}

func (s sharer) parts() map[string]part {
	return map[string]part{"turns": s.takeTurns, "held lock": s.holdLock, "shared database": s.commitInTurn}
}

const turnPace = 500 * time.Millisecond

// takeTurns increments a counter under a lock. No other pod may print the same number, and none may find a smaller one later.
func (s sharer) takeTurns(_ context.Context, done func()) error {
	var last uint64
	return every(turnPace, done, func(int) error {
		file, err := s.openLocked("turns")
		if err != nil {
			return err
		}
		var counter [8]byte
		if _, err := file.ReadAt(counter[:], 0); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		found := binary.BigEndian.Uint64(counter[:])
		if found < last {
			return fmt.Errorf("%w: the counter is %d, and was %d", errCorrupt, found, last)
		}
		last = found + 1
		if err := writeFlushed(file, binary.BigEndian.AppendUint64(nil, last)); err != nil {
			return err
		}
		fmt.Fprintln(s.out, "turn", last)
		return file.Close()
	})
}

// holdLock keeps one file open and locked, and writes to it. Linux fails those writes once the lock is lost.
func (s sharer) holdLock(_ context.Context, done func()) error {
	file, err := s.openLocked("held-" + s.name)
	if err != nil {
		return err
	}
	return every(turnPace, done, func(n int) error { return writeFlushed(file, fmt.Appendln(nil, n)) })
}

// The database has a rollback journal, since a write-ahead log needs memory that all of its users share.
const (
	sqlOpenShared = `.timeout 3600000
pragma synchronous=full; create table if not exists t(n integer primary key, v); select 'open';`
	sqlCommitShared = `begin immediate; insert into t(v) values(randomblob(500)); delete from t where n <= last_insert_rowid() - 100; commit; select last_insert_rowid();`
)

// commitInTurn leaves the locks to SQLite. No other pod may print the same row.
func (s sharer) commitInTurn(ctx context.Context, done func()) error {
	db, err := startDatabase(ctx, filepath.Join(s.dir, "shared-database"), withLocks)
	if err == nil {
		_, err = db.ask(sqlOpenShared)
	}
	if err != nil {
		return err
	}
	return every(4*turnPace, done, func(n int) error {
		if n%stepsPerCheck == 0 {
			if err := db.check(); err != nil {
				return err
			}
		}
		return db.report(s.out, "row", sqlCommitShared)
	})
}

// openLocked polls, because a waiter of NFS may sleep for 30 s after the lock has become free.
func (s sharer) openLocked(name string) (*os.File, error) {
	file, err := os.OpenFile(filepath.Join(s.dir, name), os.O_RDWR|os.O_CREATE, 0o666)
	for err == nil {
		err = unix.FcntlFlock(file.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
		if !errors.Is(err, unix.EAGAIN) && !errors.Is(err, unix.EINTR) {
			break
		}
		err = nil
		<-time.After(turnPace / 2)
	}
	return file, err
}

func writeFlushed(file *os.File, content []byte) error {
	if _, err := file.WriteAt(content, 0); err != nil {
		return err
	}
	return file.Sync()
}
