package suite

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// A test binary that outlived its run would act on the next lab.
func TestACancelledRunEndsItsTestAndTellsWhatIsLeft(t *testing.T) {
	repo := t.TempDir()
	for name, source := range map[string]string{
		"a": `package a`,
		"b": `package b
import ("io"; "net"; "os"; "testing")
func TestWaits(t *testing.T) {
	conn, err := net.Dial("tcp", os.Getenv("PARENT"))
	if err != nil { t.Fatal(err) }
	io.ReadAll(conn)
}`,
		"c": `package c`,
	} {
		dir := filepath.Join(repo, "e2e", suitesDir, name)
		Must(t, os.MkdirAll(dir, 0o755))
		Must(t, os.WriteFile(filepath.Join(dir, "suite_test.go"), []byte(source), 0o644))
	}
	Must(t, os.WriteFile(filepath.Join(repo, "e2e", "go.mod"), []byte("module e2e\n"), 0o644))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	Must(t, err)
	t.Setenv("GOWORK", "off")
	t.Setenv("PARENT", listener.Addr().String())

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan error, 1)
	var left []Test
	go func() {
		defer listener.Close()
		var err error
		left, err = Run(ctx, quiet(repo), []Test{{"a", "TestNone"}, {"b", "TestWaits"}, {"c", "TestLater"}})
		done <- err
	}()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatalf("suite b has not started: %v", <-done)
	}
	defer conn.Close()
	cancel()
	var failed *FailedError
	if err := <-done; !errors.As(err, &failed) || failed.Test.Suite != "b" || !slices.Equal(left, []Test{{"c", "TestLater"}}) {
		t.Errorf("err = %v and %v are left, want b to fail and c to be left", err, left)
	}
	_, err = io.ReadAll(conn) // returns when the test binary has ended
	Must(t, err)
}

func quiet(repo string) Options {
	return Options{Repo: repo, Out: io.Discard, Err: io.Discard, Ended: func(Test, Outcome) error { return nil }}
}
