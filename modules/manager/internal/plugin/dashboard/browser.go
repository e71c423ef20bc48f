package dashboard

import (
	"errors"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// redirectPage leads a browser to an address.
const redirectPage = `<!doctype html>
<meta charset="utf-8">
<meta http-equiv="refresh" content="0;url=%[1]s">
<title>DISTORT</title>
<a href="%[1]s">Open the dashboard</a>
`

// OpenBrowser shows a secret address in the user's browser. The caller calls remove when the address is no longer served.
//
// Other users can read the command line of a process. So the browser gets the path of a file that only this user can read,
// and that file leads to the address.
func OpenBrowser(address string) (remove func(), err error) {
	dir, err := os.MkdirTemp("", "distort-dashboard-")
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, "open.html")
	err = os.WriteFile(file, fmt.Appendf(nil, redirectPage, html.EscapeString(address)), 0o600)
	if err == nil {
		err = startOpener(file)
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return func() { _ = os.RemoveAll(dir) }, nil
}

func startOpener(file string) error {
	var opener *exec.Cmd
	switch runtime.GOOS {
	case "darwin":
		opener = exec.Command("open", file)
	case "windows":
		opener = exec.Command("rundll32", "url.dll,FileProtocolHandler", file)
	default:
		// Without a desktop, xdg-open would start a browser for terminals, which runs no scripts.
		if os.Getenv("DISPLAY") == "" && os.Getenv("WAYLAND_DISPLAY") == "" {
			return errors.New("this session has no desktop")
		}
		opener = exec.Command("xdg-open", file)
	}
	if err := opener.Start(); err != nil {
		return err
	}
	// The opener may be the browser itself, which outlives the dashboard.
	go func() { _ = opener.Wait() }()
	return nil
}
