package kubectl

import (
	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/migration"
)

func newEvacuate(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "evacuate NODE|SERIAL",
		Short: "Empty a drive or a storage node",
		Long: `List what a drive or a storage node stores, and what of it cannot leave.

With --apply, it takes no new volumes, and its volumes are migrated a few at a time.
What cannot leave is never deleted. Run the command again to see what remains.`,
		Args: oneOf("node or serial number"),
	}
	output := outputFlag(command)
	apply, cancel := command.Flags().Bool("apply", false, "begin the evacuation"), command.Flags().Bool("cancel", false, "with --apply: end it; volumes that have left do not return")
	command.RunE = func(command *cobra.Command, args []string) error {
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		s, state, err := o.readState(ctx)
		if err != nil {
			return err
		}
		e, err := migration.Evacuate(state, args[0])
		if err == nil && *apply {
			err = e.Set(ctx, s.client, !*cancel)
		}
		switch {
		case err != nil:
			return err
		case output.json():
			return p.json(e)
		case !*cancel:
			p.evacuation(args[0], e)
		}
		switch {
		case !*apply:
			p.printf(notApplied)
		case *cancel:
			p.printf("The evacuation of %s has ended.\n", args[0])
		default:
			p.printf("%s is being evacuated. To follow that: kubectl get volumemirrors --watch\n", args[0])
		}
		return nil
	}
	return command
}

func (p *printer) evacuation(place string, e *migration.Evacuation) {
	if len(e.Contents) == 0 {
		p.printf("%s stores no volume and no snapshot.\n", place)
		return
	}
	rows := [][]cell{{{"OBJECT", head}, {"CLAIM", head}, {"MIGRATION", head}, {"OUTCOME", head}}}
	for _, c := range e.Contents {
		outcome := plain("leaves")
		if c.Note != "" {
			outcome = cell{"leaves: " + c.Note, busy}
		}
		if c.Obstacle != "" {
			outcome = cell{"stays: " + c.Obstacle, busy}
		}
		rows = append(rows, []cell{plain(c.Object), plain(c.Claim), plain(c.State), outcome})
	}
	p.table("", rows)
}
