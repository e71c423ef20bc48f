package workload

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
)

// Each statement prints one line. A transaction adds a row and deletes an old one.
const (
	sqlOpen = `.output /dev/null
pragma locking_mode=exclusive; pragma journal_mode=wal; pragma synchronous=full; pragma wal_autocheckpoint=32;
begin; create table if not exists t(n integer primary key, k, v); create index if not exists i on t(k); commit;
.output
select coalesce(max(n), 0) from t;`
	sqlCommit = `begin; insert into t(k, v) values(random(), randomblob(500)); delete from t where n <= last_insert_rowid() - 100; commit; select max(n) from t;`
	sqlCheck  = `pragma shrink_memory; pragma integrity_check(1);`
)

// database is a running sqlite3, which ends at its first error.
type database struct {
	path    string
	cmd     *exec.Cmd
	in      io.Writer
	answers *bufio.Scanner
	said    strings.Builder
}

// These are layers of SQLite. A database of one pod takes no locks, which on NFS would outlive a node's power.
const withLocks, withoutLocks = "unix", "unix-none"

func startDatabase(ctx context.Context, path, layer string) (*database, error) {
	d := &database{path: path}
	d.cmd = child(ctx, &d.said, "sqlite3", "-batch", "-bail", "-init", os.DevNull, "-vfs", layer, path)
	in, noIn := d.cmd.StdinPipe()
	out, noOut := d.cmd.StdoutPipe()
	if err := errors.Join(noIn, noOut); err != nil {
		return nil, err
	}
	d.in, d.answers = in, bufio.NewScanner(out)
	return d, d.cmd.Start()
}

func (d *database) ask(sql string) (string, error) {
	if _, err := fmt.Fprintln(d.in, sql); err == nil && d.answers.Scan() {
		return d.answers.Text(), nil
	}
	err := d.cmd.Wait()
	return "", errors.Join(fmt.Errorf("sqlite3 has ended: %s", d.said.String()), err)
}

// report prints a word and the answer to a statement.
func (d *database) report(out io.Writer, word, sql string) error {
	answer, err := d.ask(sql)
	if err == nil {
		fmt.Fprintln(out, word, answer)
	}
	return err
}

// check reads the database from the volume. SQLite reports a failed read as damage, so this is no errCorrupt.
// Real damage fails the next pod too.
func (d *database) check() error {
	file, err := os.Open(d.path)
	if err != nil {
		return err
	}
	if err := errors.Join(evict(file, 0, 0), file.Close()); err != nil {
		return err
	}
	answer, err := d.ask(sqlCheck)
	if err == nil && answer != "ok" {
		err = fmt.Errorf("integrity check of %s: %s", d.path, answer)
	}
	return err
}
