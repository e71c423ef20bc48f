package kubectl

import (
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/replicas"
)

func newSkipUnreadable(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "skip-unreadable CLAIM|VOLUME [--apply]",
		Short: "List the bad blocks that hold up a rebuild or migration, or go on without them",
		Long: `List the blocks that a rebuild or migration cannot read from any current replica.

With --apply, let it finish without them. Their data is lost: a new replica has zeros there,
and one that was stale keeps what it had.`,
		Args: oneOf("claim or volume"),
	}
	apply := command.Flags().Bool("apply", false, "go on without the listed blocks")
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
		i := slices.IndexFunc(m.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Unreadable != nil })
		if i < 0 {
			p.printf("No rebuild or migration of %s waits for unreadable data.\n", args[0])
			return nil
		}
		name, data := m.Status.Replicas[i].Name, *m.Status.Replicas[i].Unreadable
		p.badBlocks(data)
		if !*apply {
			p.printf("Nothing was changed. With --apply, replica %s becomes current without them.\n", name)
			return nil
		}
		if err = admin.Change(ctx, s.client, m, func() { m.Spec.SkipUnreadable = data.ID }); err == nil {
			p.printf("Replica %s becomes current without them. Check the filesystem and the application's data.\n", name)
		}
		return err
	}
	return command
}

func (p *printer) badBlocks(data v1alpha1.UnreadableData) {
	p.printf("No current replica can read %d bytes:\n", data.Bytes)
	rows, unlisted := [][]cell{{{"OFFSET", head}, {"BYTES", head}}}, data.Bytes
	for _, r := range data.Ranges {
		rows, unlisted = append(rows, []cell{plain(strconv.FormatInt(r.Offset, 10)), plain(strconv.FormatInt(r.Length, 10))}), unlisted-r.Length
	}
	if unlisted > 0 {
		rows = append(rows, []cell{plain("further on"), plain(strconv.FormatInt(unlisted, 10))})
	}
	p.table("", rows)
}
