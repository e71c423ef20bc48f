package nfsd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/sys/unix"
)

// clientsTable matches the tables in which nfsdcld lists the clients of one start of the server.
var clientsTable = regexp.MustCompile(`rec-[0-9a-f]{16}`)

// The database needs no new space once it exists. Otherwise a full volume would keep nfsdcld from recording a client, and the
// next server from starting. Its write-ahead log is allocated in advance and never removed. SQLite reuses the log after 1000
// pages, and the free pages of the database are enough for about 1000 clients.
const (
	createDatabase = `PRAGMA page_size = 512;
CREATE TABLE padding AS SELECT zeroblob(262144);
DROP TABLE padding;
PRAGMA journal_mode = WAL;`
	keepLog  = ".filectrl persist_wal 1\n"
	logBytes = 1 << 20
)

// prepareRecords makes the database of nfsdcld ready for a start, with no other clients than the named ones.
func prepareRecords(ctx context.Context, state string, clients []string) error {
	database := filepath.Join(state, "main.sqlite")
	mode, err := runSQL(ctx, database, "PRAGMA journal_mode;")
	if err == nil && !strings.Contains(mode, "wal") {
		_, err = runSQL(ctx, database, "DROP TABLE IF EXISTS padding;"+createDatabase)
	}
	if err != nil {
		return err
	}
	if err := allocate(database+"-wal", logBytes); err != nil {
		return fmt.Errorf("allocate space for the records of nfsdcld: %w", err)
	}
	return forgetClients(ctx, database, clients)
}

// allocate takes no space that the file has already. XFS would want that much free all the same.
func allocate(path string, bytes int64) error {
	if info, err := os.Stat(path); err == nil && info.Size() >= bytes {
		return nil
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(unix.Fallocate(int(file.Fd()), 0, 0, bytes), file.Close())
}

// forgetClients removes the records of all clients but the named ones. The grace period would wait in vain for
// a client that was detached while no server ran, such as one that has died with the last server's node.
func forgetClients(ctx context.Context, database string, except []string) error {
	tables, err := runSQL(ctx, database, "SELECT name FROM sqlite_master WHERE type = 'table';")
	if err != nil {
		return err
	}
	isOther := "1"
	for _, name := range except {
		isOther += fmt.Sprintf(" AND instr(id, X'%x') = 0", name)
	}
	statements := "BEGIN;"
	for _, table := range clientsTable.FindAllString(tables, -1) {
		statements += fmt.Sprintf("DELETE FROM %q WHERE %s;", table, isOther)
	}
	_, err = runSQL(ctx, database, statements+"COMMIT;")
	return err
}

func runSQL(ctx context.Context, database, statements string) (string, error) {
	cmd := exec.CommandContext(ctx, "sqlite3", "-safe", "-batch", "-bail", "-init", os.DevNull, database)
	cmd.Stdin = strings.NewReader(keepLog + statements)
	output, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("edit the records of nfsdcld: %w: %s", err, strings.TrimSpace(string(output)))
	}
	return string(output), nil
}
