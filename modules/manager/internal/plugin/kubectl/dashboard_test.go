package kubectl_test

import (
	"fmt"
	"net"
	"strings"
	"testing"
)

func TestTheDashboardRefusesABadPort(t *testing.T) {
	term := open(t, server.viewer)
	taken, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	port := fmt.Sprint(taken.Addr().(*net.TCPAddr).Port)
	term.run(t, "dashboard", "--no-browser", "--port", port).ended(t, 2, "open the dashboard's port", port)
	term.run(t, "dashboard", "--no-browser", "--port", "70000").ended(t, 2, "--port", "70000")
}

func TestTheHelpListsEachCommandUnderATask(t *testing.T) {
	help := open(t, server.viewer).run(t, "help")
	help.ended(t, 0, "Look at the cluster:\n  capacity ")
	_, rest, _ := strings.Cut(help.out, "Additional Commands:\n")
	others, _, _ := strings.Cut(rest, "\n\n")
	if lines := strings.Split(others, "\n"); len(lines) != 2 {
		t.Errorf("more than help and version have no task:\n%s", others)
	}
}
