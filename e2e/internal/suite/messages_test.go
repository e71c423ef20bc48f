package suite

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
)

func TestTheErrorOfASuiteEndsWithItsLastMessages(t *testing.T) {
	repo := t.TempDir()
	dir := filepath.Join(repo, "e2e", suitesDir, "a")
	Must(t, os.MkdirAll(dir, 0o755))
	Must(t, os.WriteFile(filepath.Join(repo, "e2e", "go.mod"), []byte("module e2e\n"), 0o644))
	Must(t, os.WriteFile(filepath.Join(dir, "a_test.go"), []byte(`package a
import ("fmt"; "testing")
func TestOne(t *testing.T) {
	defer fmt.Println("diagnosis")
	t.Log("one"); t.Log("two"); t.Log("three")
	t.Fatal("timed out")
}`), 0o644))
	t.Setenv("GOWORK", "off")
	_, err := Run(t.Context(), quiet(repo), []Test{{"a", "TestOne"}})
	want := "a/TestOne: exit status 1\n  a_test.go:5: two\n  a_test.go:5: three\n  a_test.go:6: timed out"
	if err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("the error is %q, want it to end with %q", err, want)
	}
}

func TestALongMessageThatArrivesInPartsIsCut(t *testing.T) {
	var last lastMessages
	long := "    a_test.go:1: " + strings.Repeat("x", keptBytes)
	_, err := io.Copy(&last, iotest.OneByteReader(strings.NewReader(long+"\n    a_test.go:2: short\n")))
	Must(t, err)
	if got, want := last.String(), "\n  "+long[4:keptBytes]+"\n  a_test.go:2: short"; got != want {
		t.Errorf("kept %q, want %q", got, want)
	}
}
