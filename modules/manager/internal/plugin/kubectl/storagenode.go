package kubectl

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/storagenode"
)

// nodeCommand is one that takes a storage node's objects away from it.
type nodeCommand struct {
	storagenode.Cluster
	*printer
	node               string
	apply, off, asJSON bool
}

// onNode gives a command the flags and the argument that move and abandon share.
func onNode(o *options, command *cobra.Command, run func(nodeCommand, context.Context) error) *cobra.Command {
	var c nodeCommand
	output := outputFlag(command)
	command.Flags().BoolVar(&c.apply, "apply", false, "make the changes")
	command.Flags().BoolVar(&c.off, "powered-off", false, "your statement that no machine runs under the node's name")
	command.Args = oneOf("node")
	command.RunE = func(command *cobra.Command, args []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		c.Cluster = storagenode.Cluster{Client: s.client, Namespace: o.driverNamespace, Now: o.clock, Network: o.network}
		c.printer, c.node, c.asJSON = newPrinter(command.OutOrStdout()), strings.TrimPrefix(args[0], "node/"), output.json()
		return run(c, command.Context())
	}
	return command
}

func newMove(o *options) *cobra.Command {
	return onNode(o, &cobra.Command{
		Use:   "move OLD-NODE [--apply [--powered-off]]",
		Short: "Let volumes follow their drive or pool to another node",
		Long: `Show which drives and pools of a node another node has now, by serial number and GUID,
as after a drive was moved, a pool was imported elsewhere or the node was renamed.

With --apply, give their volumes, snapshots and drive claims to that node. The old node
must report them missing. If it does not answer, --powered-off is needed too. Pods that
use the volumes must be restarted.`,
	}, nodeCommand.move)
}

func (c nodeCommand) move(ctx context.Context) error {
	m, err := c.PlanMove(ctx, c.node)
	switch {
	case err != nil:
	case c.apply && len(m.Moving()) > 0 && m.Silent && !c.off:
		err = fmt.Errorf("the agent of node %s is silent, and its kernel may still serve the volumes; add --powered-off once you know that it does not", c.node)
	case c.apply:
		err = c.Move(ctx, m)
	}
	if err != nil {
		return err
	}
	if c.asJSON {
		return c.json(m)
	}
	verb := map[bool]string{false: "would move", true: "has moved"}[c.apply]
	for _, on := range m.Media {
		switch {
		case on.To == "":
			c.printf("The %s %s stays: no other node has it.\n", on.Kind, on.ID)
		case on.Refusal != "":
			c.printf("The %s %s cannot move to node %s: %s.\n", on.Kind, on.ID, on.To, on.Refusal)
			err = errFound
		default:
			c.printf("The %s %s %s to node %s.\n", on.Kind, on.ID, verb, on.To)
			c.volumes(on.Volumes)
		}
	}
	switch {
	case len(m.Moving()) == 0:
		c.printf("Nothing of node %s is on another node. A pool counts once the new node's StorageNode declares it.\n", c.node)
	case c.apply:
		c.printf("Restart the pods that used these volumes.\n")
	case m.Silent:
		c.printf("The agent of node %s is silent, so --apply needs --powered-off.\n", c.node)
	}
	return err
}

func newAbandon(o *options) *cobra.Command {
	return onNode(o, &cobra.Command{
		Use:   "abandon NODE [--apply --powered-off]",
		Short: "Give up a storage node that is gone for good",
		Long: `Show what a storage node has: volumes, snapshots, attachments, drive claims and inventory.

With --apply --powered-off, remove those objects without the node's agent. Nothing is
erased, and "recover" finds the data should the drives come back.

Each volume is shown with its outcome. Only a Lost volume has no other copy, and its I/O
fails from then on. Keep the claims of all others: they have replicas on other nodes.`,
	}, nodeCommand.abandon)
}

func (c nodeCommand) abandon(ctx context.Context) error {
	a, err := c.PlanAbandonment(ctx, c.node)
	switch {
	case err != nil, !c.apply, a.Empty():
	case !c.off:
		err = fmt.Errorf("--apply needs --powered-off, your statement that node %s is off; nothing was changed", c.node)
	default:
		err = c.Abandon(ctx, c.node)
	}
	switch {
	case err != nil:
		return err
	case c.asJSON:
		return c.json(a)
	case a.Empty():
		c.printf("DISTORT has nothing on node %s.\n", c.node)
		return nil
	}
	c.printf("%s with node %s:\n", map[bool]string{false: "Would be given up", true: "Given up"}[c.apply], c.node)
	c.volumes(a.Volumes)
	c.printf("  %s\n", strings.Join(a.Others, "\n  "))
	if a.Refusal != "" {
		c.printf("Refused: %s, so it may still serve volumes.\n", a.Refusal)
		return errFound
	}
	return nil
}

func (p *printer) volumes(all []storagenode.Volume) {
	rows := [][]cell{{{"VOLUME", head}, {"SIZE", head}, {"CLAIM", head}, {"ATTACHED TO", head}}}
	var outcomes []whatif.Outcome
	for _, v := range all {
		row := []cell{plain(v.Name), plain(capacity.Text(v.Bytes)), plain(v.Claim), plain(strings.Join(v.AttachedTo, ", "))}
		if v.Outcome != "" {
			row, outcomes = append(row, plain(string(v.Outcome))), append(outcomes, v.Outcome)
		}
		rows = append(rows, row)
	}
	if len(outcomes) > 0 {
		rows[0] = append(rows[0], cell{"OUTCOME", head})
	}
	if len(all) > 0 {
		p.table("  ", rows)
	}
	for _, line := range whatif.Advice(outcomes) {
		p.printf("  %s.\n", line)
	}
}
