package nfsd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// clientsTable matches the tables in which nfsdcld lists the clients of one start of the server.
var clientsTable = regexp.MustCompile(`rec-[0-9a-f]{16}`)

// forgetClients removes the records of all clients but the named ones. The grace period would wait in vain for
// a client that was detached while no server ran, such as one that has died with the last server's node.
func forgetClients(ctx context.Context, state string, except []string) error {
	database := filepath.Join(state, "main.sqlite")
	if _, err := os.Stat(database); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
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
	cmd.Stdin = strings.NewReader(statements)
	output, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("edit the records of nfsdcld: %w: %s", err, strings.TrimSpace(string(output)))
	}
	return string(output), nil
}

// The reserve is a file whose space nfsdcld gets at each start. Without it, a full volume could not be served
// again, and so nobody could delete a file of it.
const (
	reserveFile  = "reserve"
	reserveBytes = 1 << 20
)

func releaseReserve(state string) error {
	if err := os.Remove(filepath.Join(state, reserveFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// renewReserve tries again and again, since the volume may be full. It keeps what it gets of the space.
func renewReserve(state string, stop <-chan struct{}) {
	const first, later = 5 * time.Second, time.Minute
	for pause := first; ; pause = later {
		select {
		case <-stop:
			return
		case <-time.After(pause):
		}
		if allocateReserve(state) == nil {
			return
		}
	}
}

func allocateReserve(state string) error {
	file, err := os.OpenFile(filepath.Join(state, reserveFile), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(unix.Fallocate(int(file.Fd()), 0, 0, reserveBytes), file.Close())
}
