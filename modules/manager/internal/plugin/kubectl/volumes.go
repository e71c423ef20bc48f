package kubectl

import (
	"cmp"
	"slices"
	"strings"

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
		all := slices.DeleteFunc(overview.Volumes(inventory), func(e overview.Entry) bool {
			return command.Flags().Changed("namespace") && !strings.HasPrefix(e.Claim, s.namespace+"/")
		})
		newPrinter(command.ErrOrStderr()).unreadable(inventory.Unreadable)
		p := newPrinter(command.OutOrStdout())
		if output.json() {
			return p.json(all)
		}
		rows := [][]cell{{{"CLAIM", head}, {"SIZE", head}, {"BACKEND", head}, {"PLACE", head}, {"REPLICAS", head}, {"HEALTH", head}, {"VOLUME", head}, {"REBUILD", head}}}
		for _, e := range all {
			health := cell{e.Health, bad}
			if e.Health == overview.Healthy {
				health.style = good
			}
			rows = append(rows, []cell{
				plain(cmp.Or(e.Claim, "<none>")), plain(capacity.Text(e.Bytes)), plain(string(e.Backend)), plain(strings.Join(e.Places, ",")), plain(e.Replicas), health, {e.Name, faint},
				plain(e.Rebuild.Text(o.clock())),
			})
		}
		p.table("", rows)
		return nil
	}
	return command
}
