package guestexec

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestASocketWithALongPathIsReached(t *testing.T) {
	dir := filepath.Join(t.TempDir(), strings.Repeat("d", 120))
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	listener, err := net.Listen("unix", "echo.sock")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	served := make(chan error, 1)
	go func() {
		conn, err := listener.Accept()
		if err == nil {
			_, err = io.CopyN(conn, conn, 4)
			conn.Close()
		}
		served <- err
	}()
	client := local(t)
	conn := client.Dial(t.Context(), "unix", filepath.Join(dir, "echo.sock"))
	if _, err := io.WriteString(conn, "ping"); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(conn); err != nil || string(got) != "ping" {
		t.Errorf("the answer is %q, %v", got, err)
	}
	if err := <-served; err != nil {
		t.Error(err)
	}
	if got, err := io.ReadAll(client.Dial(t.Context(), "unix", filepath.Join(dir, "none.sock"))); err != nil || len(got) > 0 {
		t.Errorf("a socket that is missing answers %q, %v", got, err)
	}
}
