package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

const dashboardProcess = "dashboard"

// dashboardAddress matches the address that `kubectl distort dashboard` prints.
var dashboardAddress = regexp.MustCompile(`http://127\.0\.0\.1:\d+/#token=\w+`)

// StartDashboard runs `kubectl distort dashboard` in the host's network until the lab goes, and returns its secret address.
func (l *Lab) StartDashboard(ctx context.Context) (string, error) {
	if err := l.StopDashboard(ctx); err != nil {
		return "", err
	}
	rec, err := l.open()
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(l.dashboardOutput(), nil, 0o600); err != nil {
		return "", err
	}
	program := filepath.Join(rec.state.Artifacts[prepare.StepProduct], prepare.Explainer)
	id, err := l.table.Start(l.dashboardOutput(), nil, program, "--kubeconfig", l.Kubeconfig(), "dashboard", "--no-browser")
	if err != nil {
		return "", err
	}
	if err := rec.started(dashboardProcess, id); err != nil {
		return "", errors.Join(err, l.table.Stop(ctx, id, stopGrace))
	}
	var address string
	err = l.Waiter().Eventually(ctx, "the dashboard prints its address", func(context.Context) (string, error) {
		var serves bool
		address, serves = l.Dashboard()
		switch {
		case serves:
			return "", nil
		case l.table.Running(id):
			return "no address yet", nil
		}
		return "", fmt.Errorf("it has ended; see %s", l.dashboardOutput())
	})
	return address, err
}

// Dashboard returns the address of the running dashboard.
func (l *Lab) Dashboard() (address string, running bool) {
	state, err := l.State()
	if err != nil {
		return "", false
	}
	id, started := state.Processes[dashboardProcess]
	if !started || !l.table.Running(id) {
		return "", false
	}
	printed, err := os.ReadFile(l.dashboardOutput())
	address = dashboardAddress.FindString(string(printed))
	return address, err == nil && address != ""
}

// dashboardOutput has the secret address, so it is not among the logs, which everybody may read.
func (l *Lab) dashboardOutput() string { return filepath.Join(l.dir, "dashboard.out") }

// StopDashboard ends the dashboard, if it runs.
func (l *Lab) StopDashboard(ctx context.Context) error {
	rec, err := l.open()
	if err != nil {
		return err
	}
	id, started := rec.state.Processes[dashboardProcess]
	if !started {
		return nil
	}
	if err := l.table.Stop(ctx, id, stopGrace); err != nil {
		return err
	}
	return rec.change(func(s *State) { delete(s.Processes, dashboardProcess) })
}
