package kubectl

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/rebalance"
)

const (
	// rebalancePause is the time between two reads of the cluster while moves run.
	rebalancePause = 5 * time.Second
	maxParallel    = 32
)

func newRebalance(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "rebalance",
		Short: "Fill a new node or relieve a full drive",
		Long: `Show the migrations that even out how full the drives, and the pools, are.

With --apply, carry them out a few at a time. Pods keep running. If this command is
interrupted, the moves that have begun go on; run it again for the rest.
Exit code 1 when a move was given up, or waits for an administrator.`,
		Args: none,
	}
	var wish rebalance.Wish
	output, flags := outputFlag(command), command.Flags()
	flags.StringVar(&wish.From, "from", "", "move volumes only off this node, drive or pool")
	flags.StringVar(&wish.To, "to", "", "move volumes only to this node, drive or pool")
	flags.IntVar(&wish.Threshold, "threshold", 10, "by how many percentage points a drive or pool must be fuller than another for volumes to move")
	parallel := flags.Int("parallel", 2, "with --apply: how many volumes of the cluster may migrate at a time")
	apply := flags.Bool("apply", false, "carry out the moves")
	follow := flags.Bool("wait", true, "with --apply: go on until all moves have ended; otherwise begin only the first ones")
	command.RunE = func(command *cobra.Command, _ []string) error {
		if *parallel < 1 || *parallel > maxParallel {
			return fmt.Errorf("--parallel %d: must be from 1 to %d", *parallel, maxParallel)
		}
		s, err := o.connect()
		if err != nil {
			return err
		}
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		cluster := rebalance.Cluster{Client: s.client, Namespace: o.driverNamespace, Now: o.clock, Network: o.network}
		plan, err := cluster.Plan(ctx, wish)
		if err != nil {
			return err
		}
		if !output.json() {
			p.rebalancePlan(plan)
		} else if err := p.json(plan); err != nil {
			return err
		} else {
			p = newPrinter(command.ErrOrStderr())
		}
		switch {
		case len(plan.Moves) == 0:
		case *apply:
			return p.rebalance(ctx, &rebalance.Run{Cluster: cluster, Parallel: *parallel, Pending: plan.Moves}, *follow)
		case !output.json():
			p.printf(notApplied)
		}
		return nil
	}
	return command
}

func (p *printer) rebalancePlan(plan *rebalance.Plan) {
	fills := [][]cell{{{"NODE", head}, {"DRIVE OR POOL", head}, {"USED", head}, {"AFTERWARDS", head}}}
	for _, s := range plan.Stores {
		fills = append(fills, []cell{plain(s.Node), plain(s.Kind + " " + s.ID), plain(fmt.Sprint(s.Before, "%")), plain(fmt.Sprint(s.After, "%"))})
	}
	var bytes int64
	moves := [][]cell{{{"MOVES", head}, {"SIZE", head}, {"FROM", head}, {"TO", head}}}
	for _, m := range plan.Moves {
		moves, bytes = append(moves, append(replicaCells(m.Replica), plain(m.To.String()))), bytes+m.Bytes
	}
	stays := [][]cell{{{"STAYS", head}, {"SIZE", head}, {"ON", head}, {"REASON", head}}}
	for _, s := range plan.Skipped {
		stays = append(stays, append(replicaCells(s.Replica), cell{s.Reason, busy}))
	}
	for _, rows := range [][][]cell{fills, moves, stays} {
		if len(rows) > 1 {
			p.table("", rows)
			p.printf("\n")
		}
	}
	if plan.Migrating > 0 {
		p.printf("Migrations under way, which these figures take for done: %d.\n", plan.Migrating)
	}
	if len(plan.Moves) == 0 {
		p.printf("There is nothing to move.\n")
		return
	}
	p.printf("The moves copy %s.\n", capacity.Text(bytes))
	if slices.ContainsFunc(plan.Moves, func(m rebalance.Move) bool { return m.GetsMirror }) {
		p.printf("Afterwards only nodes with the kernel modules for replicated volumes can use the moved volumes.\n")
	}
}

func replicaCells(r rebalance.Replica) []cell {
	return []cell{plain(cmp.Or(r.Claim, r.Volume)), plain(capacity.Text(r.Bytes)), plain(r.From.String())}
}

// rebalance prints a line for each change, until the run is over. Without follow it takes one step.
func (p *printer) rebalance(ctx context.Context, run *rebalance.Run, follow bool) error {
	run.Report = func(m rebalance.Move, state string) {
		p.printf("%s to %s: %s\n", cmp.Or(m.Claim, m.Volume), m.To, state)
	}
	var over, told bool
	err := wait.PollUntilContextCancel(ctx, rebalancePause, true, func(ctx context.Context) (_ bool, err error) {
		if over, err = run.Step(ctx); err == nil && !over && !told && len(run.Running) == 0 {
			p.printf("The moves wait for other migrations or deletions; see kubectl get volumemirrors.\n")
			told = true
		}
		return over || !follow, err
	})
	if len(run.Pending) > 0 {
		p.printf("Moves that have not begun: %d. Run the command again for them.\n", len(run.Pending))
	}
	switch {
	case err != nil:
		return err
	case over && len(run.Pending)+len(run.Running) > 0:
		p.printf("Migrations wait for you; see kubectl get volumemirrors. To end one, use kubectl distort migrate VOLUME --cancel --apply.\n")
		return errFound
	case run.Failed > 0:
		return errFound
	}
	return nil
}
