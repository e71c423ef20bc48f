package kubectl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

const (
	// nodeTimeout is how long top waits for one node at most. A dead one would otherwise hold up each table.
	nodeTimeout = 10 * time.Second
	// namesTime is how long top keeps the claims and the states of replicas, which take a list of all volumes.
	namesTime = 10 * time.Second
)

func newTop(o *options) *cobra.Command {
	command := &cobra.Command{
		Use: "top", Short: "Show the I/O of the volumes by their claim",
		Long: `Show the I/O of the volumes that nodes use, and of their replicas, with the busiest first.
With --namespace, show only the claims of that namespace.

It needs no Prometheus, but the permission to forward ports of DISTORT's pods.`,
		Args: none,
	}
	output, order := outputFlag(command), &format{value: "iops", known: slices.Sorted(maps.Keys(top.Orders))}
	command.Flags().Var(order, "sort-by", strings.Join(order.known, " or "))
	interval := command.Flags().Duration("interval", 2*time.Second, "the time between two samples")
	watch := command.Flags().BoolP("watch", "w", false, "show a new table after each interval, until it is interrupted")
	command.RunE = func(command *cobra.Command, _ []string) error {
		if *interval <= 0 {
			return fmt.Errorf("--interval %s: must be above 0", *interval)
		}
		s, err := o.connect()
		if err != nil {
			return err
		}
		set, err := s.clientset()
		if err != nil {
			return err
		}
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		m := meter{Plugins: top.Plugins{Config: s.config, Clientset: set, Reader: s.client, Namespace: o.driverNamespace, Timeout: min(o.timeout, nodeTimeout)}}
		for {
			all, unread, err := m.measure(ctx, *interval)
			if *watch && ctx.Err() != nil {
				return nil //nolint:nilerr // that is how a watch ends
			} else if err != nil {
				return err
			}
			all = slices.DeleteFunc(all, func(v top.Volume) bool {
				return command.Flags().Changed("namespace") && !strings.HasPrefix(v.Claim, s.namespace+"/")
			})
			top.Sort(all, top.Orders[order.value])
			if output.json() {
				err = p.json(all)
			} else {
				p.loads(all, *watch)
			}
			for _, failure := range unread {
				newPrinter(command.ErrOrStderr()).printf("not readable: %v\n", failure)
			}
			if err != nil || !*watch {
				return err
			}
		}
	}
	return command
}

// meter keeps what one table needs of the one before.
type meter struct {
	top.Plugins
	last  map[string]top.Reading
	names top.Names
	named time.Time
}

// measure returns the volumes of the nodes that have answered twice, and why the others have not. It fails if none has.
func (m *meter) measure(ctx context.Context, interval time.Duration) (all []top.Volume, unread []error, err error) {
	if time.Since(m.named) > namesTime {
		if m.names, err = top.ReadNames(ctx, m.Reader); err != nil {
			return nil, nil, err
		}
		m.named = time.Now()
	}
	before := m.last
	if before == nil {
		if before, err = m.Read(ctx); err != nil {
			return nil, nil, err
		}
	}
	select {
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	case <-time.After(interval):
	}
	if m.last, err = m.Read(ctx); err != nil {
		return nil, nil, err
	}
	all = []top.Volume{}
	for _, node := range slices.Sorted(maps.Keys(m.last)) {
		if err := cmp.Or(m.last[node].Err, before[node].Err); err != nil {
			unread = append(unread, fmt.Errorf("node %s: %w", node, err))
		}
		all = append(all, top.Between(node, before[node].Sample, m.last[node].Sample)...)
	}
	if len(unread) == len(m.last) {
		return nil, nil, errors.Join(append([]error{errors.New("no node plugin can be read")}, unread...)...)
	}
	all = m.names.GroupClients(all)
	for i := range all {
		m.names.Describe(&all[i])
	}
	return all, unread, nil
}

// loads writes a row for each volume, replica and client. On a terminal, a table that is repeated replaces the last one.
func (p *printer) loads(all []top.Volume, repeated bool) {
	rows := [][]cell{titles("CLAIM / REPLICA", "NODE", "READS/S", "READ/S", "LATENCY", "WRITES/S", "WRITTEN/S", "LATENCY", "IN FLIGHT", "STATE")}
	for _, v := range all {
		role, below := "", len(v.Replicas)+len(v.Clients)
		if len(v.Clients) > 0 {
			role = "Server"
		}
		if v.Via != "" {
			role = "Via " + v.Via
		}
		rows = append(rows, loadRow(cmp.Or(v.Claim, v.Name), v.Node, role, v.Load))
		for i, r := range v.Replicas {
			branch, _ := fork(i, below)
			rows = append(rows, loadRow(branch+r.Name, r.Node, r.State, r.Load))
		}
		for i, c := range v.Clients {
			branch, _ := fork(len(v.Replicas)+i, below)
			rows = append(rows, loadRow(branch+"NFS client", c.Node, "", c.Load))
		}
	}
	if repeated && p.colour {
		p.printf("%s[H%[1]s[2J", escape)
	}
	p.table("", rows)
	if repeated {
		p.printf("\n")
	}
}

func loadRow(name, node, state string, l top.Load) []cell {
	row := []cell{plain(name), plain(node)}
	for _, r := range []top.Rates{l.Read, l.Write} {
		latency := "-"
		if r.OperationsPerSecond > 0 {
			latency = fmt.Sprintf("%.2fms", 1000*r.LatencySeconds)
		}
		row = append(row, plain(fmt.Sprintf("%.0f", r.OperationsPerSecond)), plain(capacity.Text(int64(r.BytesPerSecond))), plain(latency))
	}
	status := plain(state)
	switch {
	case l.Waiting:
		status = cell{strings.TrimPrefix(state+",Waiting", ","), bad}
	case l.Limited:
		status = cell{"Limited", busy}
	case l.DiscardsPerSecond > 0:
		status = plain(strings.TrimPrefix(state+",Discarding", ","))
	}
	return append(row, plain(fmt.Sprint(l.InFlight)), status)
}
