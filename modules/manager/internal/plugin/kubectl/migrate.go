package kubectl

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/migration"
)

func newMigrate(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "migrate CLAIM|VOLUME",
		Short: "Move a volume to another drive, node or backend",
		Long: `Show what a migration of a block volume would do.

With --apply, begin it and show its progress. Pods keep running. The migration goes on if
this command is interrupted, and the source is erased only after the copy is current.
The exit code is 1 if the migration waits for capacity, for a restart of the pod, or for your decision on unreadable blocks.`,
		Args: oneOf("claim or volume"),
	}
	var wish migration.Wish
	flags := command.Flags()
	flags.StringVar(&wish.To, "to", "", "a node, a drive's serial number or a pool's GUID; default any other drive or pool")
	flags.StringVar(&wish.From, "from", "", "the node, drive or pool of the replica that moves, if there are several")
	flags.StringVar(&wish.Backend, "backend", "", "the new backend of all replicas: "+strings.Join(migration.Backends, ", "))
	flags.BoolVar(&wish.Thin, "thin", false, "with the backends spdk and zfs: provision thinly")
	apply, cancel := flags.Bool("apply", false, "begin the migration"), flags.Bool("cancel", false, "with --apply: end the migration, and erase the unfinished copy")
	follow := flags.Bool("wait", true, "with --apply: show the progress until the migration has ended")
	command.RunE = func(command *cobra.Command, args []string) error {
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		s, state, err := o.readState(ctx)
		if err != nil {
			return err
		}
		v, err := migration.Find(state, s.namespace, args[0])
		if err != nil {
			return err
		}
		do := v.Cancel
		if *cancel {
			p.printf("The requested migration of %s ends, and an unfinished copy is erased.\n", v.Mirror.Name)
		} else {
			wish.Network = o.network
			plan, err := v.Plan(state, wish)
			if err != nil {
				return err
			}
			do = plan.Apply
			if len(plan.Leaving) == 0 {
				p.printf("Volume %s is there already.\n", v.Mirror.Name)
				return nil
			}
			p.migration(plan, wish)
		}
		if !*apply {
			p.printf(notApplied)
			return nil
		}
		if err := do(ctx, s.client); err != nil || *cancel || !*follow {
			return err
		}
		return p.followMigration(ctx, s.client, v.Mirror)
	}
	return command
}

const notApplied = "Nothing was changed. To do it, add --apply.\n"

func (o *options) readState(ctx context.Context) (*session, *admin.State, error) {
	s, err := o.connect()
	if err != nil {
		return nil, nil, err
	}
	state, err := admin.Read(ctx, s.client)
	return s, state, err
}

func (p *printer) migration(plan *migration.Plan, wish migration.Wish) {
	for _, r := range plan.Leaving {
		from, to := model.StorageOf(r), "a drive or pool that has the capacity"
		if wish.To != "" && (wish.From == "" || from.Is(wish.From)) {
			to = wish.To
		}
		if wish.Backend != "" {
			to += ", as " + wish.Backend
		}
		p.printf("%s (%s) is copied to %s, and then erased from %s of node %s.\n", admin.Name(r), capacity.Text(r.GetActualSize()), to, from.Medium(), from.Node)
	}
	for _, note := range plan.Notes {
		p.printf("%s\n", note)
	}
}

// followMigration prints a line for each change, until the migration has ended or needs an administrator.
func (p *printer) followMigration(ctx context.Context, reader client.Reader, applied *v1alpha1.VolumeMirror) error {
	var last string
	return wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		m := &v1alpha1.VolumeMirror{}
		err := reader.Get(ctx, client.ObjectKeyFromObject(applied), m)
		c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMigrating)
		if err != nil || c == nil || c.ObservedGeneration < applied.Generation {
			return false, err
		}
		if line := migrationLine(m, c); line != last {
			p.printf("%s\n", line)
			last = line
		}
		if c.Reason == v1alpha1.ReasonNoDestination || c.Reason == v1alpha1.ReasonRestartRequired || c.Reason == v1alpha1.ReasonUnreadable {
			p.printf("The migration goes on by itself when that has changed. To end it, use --cancel --apply.\n")
			return false, errFound
		}
		return c.Reason == v1alpha1.ReasonSettled, nil
	})
}

func migrationLine(m *v1alpha1.VolumeMirror, c *metav1.Condition) string {
	if syncing := m.Status.In(v1alpha1.ReplicaSyncing); len(syncing) > 0 && c.Reason == v1alpha1.ReasonCopying {
		const width, all = 20, 100
		done := int(syncing[0].Progress) * width / all
		return fmt.Sprintf("[%-*s] %3d%% copied to node %s", width, strings.Repeat("#", done), done*all/width, syncing[0].Node)
	}
	if c.Reason != v1alpha1.ReasonSettled {
		_, detail, _ := strings.Cut(c.Message, "; ") // the plan has said which replica it is
		return c.Reason + ": " + cmp.Or(detail, c.Message)
	}
	var nodes []string
	for _, r := range m.Status.In(v1alpha1.ReplicaCurrent) {
		nodes = append(nodes, r.Node)
	}
	return fmt.Sprintf("Volume %s is on %s.", m.Name, strings.Join(nodes, ", "))
}
