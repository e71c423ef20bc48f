package kubectl

import (
	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

func newPreflight(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "preflight",
		Short: "Check nodes and StorageClasses, and say what to do",
		Long: `Check each node (kernel, modules, kubelet folder, addresses, huge pages) and each
StorageClass of the driver, and say what to do about what is wrong.

Most of it goes by what DISTORT's pods report, so run it after the chart is
installed; before that it checks kernels. Exit code 1 when a check has failed.`,
		Args: none,
	}
	output := outputFlag(command)
	command.RunE = func(command *cobra.Command, _ []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		cluster, err := s.gatherer.Preflight(command.Context())
		if err != nil {
			return err
		}
		report := preflight.Check(cluster)
		p := newPrinter(command.OutOrStdout())
		if output.json() {
			err = p.json(report)
		} else {
			p.preflight(report)
		}
		if err == nil && report.Count(preflight.Failed) > 0 {
			err = errFound
		}
		return err
	}
	return command
}

func (p *printer) preflight(r preflight.Report) {
	styles := map[preflight.Result]style{preflight.Passed: good, preflight.Warning: busy, preflight.Failed: bad}
	var rows [][]cell
	for _, f := range r.Findings {
		rows = append(rows, []cell{{string(f.Result), styles[f.Result]}, plain(f.Object), plain(f.Check), plain(f.Message)})
		if f.Fix != "" {
			rows = append(rows, []cell{{}, {}, {}, {"→ " + f.Fix, head}})
		}
	}
	p.table("", rows)
	p.printf("\n%d passed, %d with a warning, %d failed\n", r.Count(preflight.Passed), r.Count(preflight.Warning), r.Count(preflight.Failed))
}
