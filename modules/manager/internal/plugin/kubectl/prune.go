package kubectl

import (
	"errors"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/prune"
)

func newPrune(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "prune [--apply VOLUME...]",
		Short: "List the volumes that have no PersistentVolume, or delete some",
		Long: `List the volumes that are a quarter of an hour old and have no PersistentVolume, as
when a claim was deleted while its volume was created. Exit code 1 when there are any.

With --apply, delete the named volumes and their data. Nothing is deleted if one of
them has a PersistentVolume, is attached, or has a claim that waits for it.`,
	}
	output := outputFlag(command)
	apply := command.Flags().Bool("apply", false, "delete the named volumes and their data")
	command.RunE = func(command *cobra.Command, names []string) error {
		if *apply != (len(names) > 0) {
			return errors.New("--apply and the names of volumes go together; without both, the volumes are listed")
		}
		s, err := o.connect()
		if err != nil {
			return err
		}
		ctx, now, p := command.Context(), o.clock(), newPrinter(command.OutOrStdout())
		volumes, err := prune.Find(ctx, s.client, now)
		if err == nil && *apply {
			volumes, err = prune.Choose(volumes, names)
		}
		for i := 0; err == nil && *apply && i < len(volumes); i++ {
			if err = volumes[i].Destroy(ctx, s.client); err == nil && !output.json() {
				p.printf("%s %s is being deleted\n", volumes[i].Kind, volumes[i].Name)
			}
		}
		switch {
		case err != nil:
		case output.json():
			err = p.json(volumes)
		case !*apply:
			p.unbound(volumes, now)
		}
		if err == nil && !*apply && len(volumes) > 0 {
			return errFound
		}
		return err
	}
	return command
}

func (p *printer) unbound(volumes []prune.Volume, now time.Time) {
	if len(volumes) == 0 {
		p.printf("No volume lacks a PersistentVolume.\n")
		return
	}
	rows := [][]cell{{{"VOLUME", head}, {"KIND", head}, {"NODE", head}, {"SIZE", head}, {"AGE", head}, {"NOTE", head}}}
	for _, v := range volumes {
		note := v.InUse
		if note == "" && v.Formatted {
			note = "it has a filesystem, and may hold data"
		}
		rows = append(rows, []cell{
			plain(v.Name), plain(string(v.Kind)), plain(v.Node), plain(capacity.Text(v.Bytes)), plain(duration.HumanDuration(now.Sub(v.Created.Time))), {note, busy},
		})
	}
	p.table("", rows)
}
