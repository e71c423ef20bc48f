package lab

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// Install installs or upgrades DISTORT and waits until its pods are ready. What the
// chart leaves empty is the lab's: the checkout's chart, the images that the guests were
// given last, and the values that were kept.
func (l *Lab) Install(ctx context.Context, chart install.Chart) error {
	return l.helm(chart, func(chart install.Chart) error { return chart.Install(ctx) })
}

// Uninstall removes DISTORT. Its CRDs stay.
func (l *Lab) Uninstall(ctx context.Context) error {
	return l.helm(install.Chart{}, func(chart install.Chart) error { return chart.Uninstall(ctx) })
}

// KeepValues makes the chart's Set and Values part of every later installation in this lab.
func (l *Lab) KeepValues(chart install.Chart) error {
	rec, err := l.open()
	if err != nil {
		return err
	}
	return rec.change(func(s *State) {
		s.ChartSet = slices.Compact(append(s.ChartSet, chart.Set...))
		s.ChartValues = slices.Compact(append(s.ChartValues, chart.Values...))
	})
}

func (l *Lab) helm(chart install.Chart, do func(install.Chart) error) error {
	state, err := l.State()
	if err != nil {
		return err
	}
	if chart.Repo, err = repo.Root(); err != nil {
		return err
	}
	log, err := os.OpenFile(filepath.Join(l.LogDir(), "helm.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	chart.Helm, chart.Kubeconfig = filepath.Join(state.Artifacts[prepare.StepHelm], "helm"), l.Kubeconfig()
	chart.Images = cmp.Or(chart.Images, filepath.Join(state.Artifacts[prepare.StepProduct], prepare.ImageValues))
	chart.Set, chart.Values = slices.Concat(state.ChartSet, chart.Set), slices.Concat(state.ChartValues, chart.Values)
	chart.Fast, chart.Waiter = state.Fast, l.Waiter()
	chart.Run = command.Runner{Log: log}
	return do(chart)
}
