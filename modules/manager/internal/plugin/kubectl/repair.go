package kubectl

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/replicas"
)

func newRepair(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "repair CLAIM|VOLUME [--apply REPLICA]",
		Short: "Make replicas that differ equal to one of them",
		Long: `Show what the last comparison has found, and what a repair from each replica would do.

With --apply, rebuild the replicas that differ from the named one, and compare all of them
again afterwards. What only the others had is lost. Pods go on meanwhile, unless the class
demands more current replicas than are left.`,
		Args: oneOf("claim or volume"),
	}
	from := command.Flags().String("apply", "", "the replica that has the right data")
	command.RunE = func(command *cobra.Command, args []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		m, err := replicas.Find(ctx, s.client, s.namespace, args[0])
		if err != nil {
			return err
		}
		if *from == "" {
			p.repairs(m)
			return nil
		}
		names, err := replicas.Repair(ctx, s.client, m, *from, o.clock())
		if len(names) > 0 {
			p.printf("Rebuilding %s from replica %s. Pods may have read the wrong data, so restart them.\n", strings.Join(names, " and "), *from)
		}
		return err
	}
	return command
}

func (p *printer) repairs(m *v1alpha1.VolumeMirror) {
	last := m.Status.Verification
	if last == nil || last.DifferentBytes+last.DiscardedBytes == 0 {
		p.printf("No difference between the replicas is known. To compare them: kubectl distort verify %s\n", m.Name)
		return
	}
	p.verification(last)
	rows := [][]cell{{{"REPLICA", head}, {"NODE", head}, {"A REPAIR FROM IT", head}}}
	for _, r := range m.Status.Replicas {
		names, err := replicas.Damaged(m, r.Name)
		note := "overwrites " + strings.Join(names, " and ")
		if err != nil {
			note = "is refused: " + err.Error()
		} else if model.Of(m).Holder != nil && len(m.Status.Replicas)-len(names) < int(m.Spec.MinCurrentReplicas) {
			note += "; pods wait meanwhile, because of min-current-replicas"
		}
		if r.Name == last.Outlier {
			note += "; this one cannot read those blocks, or differs from two that agree"
		}
		rows = append(rows, []cell{plain(r.Name), plain(r.Node), {note, busy}})
	}
	p.printf("\n")
	p.table("", rows)
}
