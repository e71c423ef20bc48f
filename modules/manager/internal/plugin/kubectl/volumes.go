package kubectl

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

func newVolumes(o *options) *cobra.Command {
	command := &cobra.Command{
		Use: "volumes", Short: "List the volumes by their claim, with size, place, replicas and health",
		Long: "List the volumes of all namespaces by their claim, or with --namespace those of one.", Args: none,
	}
	output := outputFlag(command)
	command.RunE = func(command *cobra.Command, _ []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		inventory, err := s.gatherer.Storage(command.Context())
		if err != nil {
			return err
		}
		clients, err := s.gatherer.Clients(command.Context(), inventory)
		if err != nil {
			return err
		}
		all := slices.DeleteFunc(overview.Volumes(inventory, clients), func(e overview.Entry) bool {
			return command.Flags().Changed("namespace") && !strings.HasPrefix(e.Claim, s.namespace+"/")
		})
		newPrinter(command.ErrOrStderr()).unreadable(inventory.Unreadable)
		p := newPrinter(command.OutOrStdout())
		if output.json() {
			return p.json(all)
		}
		p.table("", entryRows(all, o.clock()))
		return nil
	}
	return command
}

// entryRows has columns for servers and clients only if a volume is shared, and one for second nodes only if a volume has one.
func entryRows(all []overview.Entry, now time.Time) [][]cell {
	rows := [][]cell{titles("CLAIM", "SIZE", "BACKEND", "PLACE", "REPLICAS", "HEALTH", "VOLUME", "REBUILD")}
	hasSecondNodes := slices.ContainsFunc(all, func(e overview.Entry) bool { return e.SecondNode != nil })
	if hasSecondNodes {
		rows[0] = append(rows[0], titles("SECOND NODE")...)
	}
	if slices.ContainsFunc(all, func(e overview.Entry) bool { return e.Shared != nil }) {
		rows[0] = append(rows[0], titles("SERVER", "CLIENTS")...)
	}
	for _, e := range all {
		health := cell{e.Health, bad}
		if e.Health == overview.Healthy {
			health.style = good
		}
		row := []cell{
			plain(cmp.Or(e.Claim, "<none>")), plain(capacity.Text(e.Bytes)), plain(string(e.Backend)), plain(strings.Join(e.Places, ",")), plain(e.Replicas), health, {e.Name, faint},
			plain(e.Rebuild.Text(now)),
		}
		if hasSecondNodes {
			row = append(row, plain(e.SecondNode.Text()))
		}
		if shared := e.Shared; shared != nil {
			row = append(row, plain(cmp.Or(shared.Server, "<none>")), plain(strings.Join(shared.Clients, ",")))
		}
		rows = append(rows, row)
	}
	return rows
}
