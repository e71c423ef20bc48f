package dashboard

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestTheBrowsersCommandLineHasNoToken(t *testing.T) {
	const address = "http://127.0.0.1:8400/#token=SECRET"
	bin := t.TempDir()
	arguments := filepath.Join(bin, "arguments")
	must(t, syscall.Mkfifo(arguments, 0o600))
	must(t, os.WriteFile(filepath.Join(bin, "xdg-open"), []byte("#!/bin/sh\nprintf %s \"$*\" >"+arguments+"\n"), 0o700))
	t.Setenv("PATH", bin)
	t.Setenv("DISPLAY", ":0")
	remove, err := OpenBrowser(address)
	must(t, err)
	given, err := os.ReadFile(arguments)
	must(t, err)
	file := string(given)
	content, err := os.ReadFile(file)
	must(t, err)
	if strings.Contains(file, "SECRET") || !strings.Contains(string(content), "url="+address) {
		t.Errorf("the browser gets %s, which has %s", file, content)
	}
	for _, name := range []string{file, filepath.Dir(file)} {
		info, err := os.Stat(name)
		must(t, err)
		if info.Mode().Perm()&0o077 != 0 {
			t.Errorf("other users can read %s: %s", name, info.Mode())
		}
	}
	remove()
	if _, err := os.Stat(file); !os.IsNotExist(err) {
		t.Errorf("the file is still there: %v", err)
	}
}
