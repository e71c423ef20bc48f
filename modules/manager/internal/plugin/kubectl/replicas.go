package kubectl

import (
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/replicas"
)

func newVerify(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "verify CLAIM|VOLUME",
		Short: "Compare the replicas of a volume",
		Long: `Compare the current replicas of a volume, block by block, and wait for the result.
Pods may use the volume meanwhile. Exit code 1 when they differ, other than in blocks
that may have been discarded. No data is changed, unless the last pod's node has
crashed: the replicas are then first rebuilt from one of them, as for the next pod.`,
		Args: oneOf("claim or volume"),
	}
	output := outputFlag(command)
	command.RunE = func(command *cobra.Command, args []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		m, err := replicas.Find(command.Context(), s.client, s.namespace, args[0])
		if err != nil {
			return err
		}
		result, err := replicas.Verify(command.Context(), s.client, m)
		switch p := newPrinter(command.OutOrStdout()); {
		case err != nil:
			return err
		case result.Error != "":
			return errors.New("the replicas were not compared: " + result.Error)
		case output.json():
			err = p.json(result)
		default:
			p.verification(result)
			if result.DifferentBytes > 0 {
				p.printf("To make them equal, see: kubectl distort repair %s\n", m.Name)
			}
		}
		if err == nil && result.DifferentBytes > 0 {
			return errFound
		}
		return err
	}
	return command
}

func (p *printer) verification(v *v1alpha1.Verification) {
	if names := strings.Join(v.Replicas, ", "); v.DifferentBytes == 0 {
		p.printf("Replicas %s are equal.\n", names)
	} else {
		p.printf("Replicas %s differ in %s.\n", names, capacity.Text(v.DifferentBytes))
	}
	for _, r := range v.Ranges {
		p.printf("  %d bytes at offset %d\n", r.Length, r.Offset)
	}
	for _, file := range v.Files {
		p.printf("  in file %q\n", file)
	}
	if v.DiscardedBytes > 0 {
		p.printf("Not counted: %s that only some replicas have blank, as a discard can leave it.\n", capacity.Text(v.DiscardedBytes))
	}
}

func newUseReplica(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "use-replica CLAIM|VOLUME [--apply REPLICA]",
		Short: "List the replicas of a volume, or rebuild the others from one of them",
		Long: `List the replicas of a volume, and what each may lack.

With --apply, declare the named replica current and rebuild all others from it. Writes
that it lacks are lost, and pods that use the volume must be restarted. A stale replica is
refused while a current one is available. A current one, such as one whose filesystem you
have repaired, is refused while a node uses the volume.`,
		Args: oneOf("claim or volume"),
	}
	chosen := command.Flags().String("apply", "", "the replica to go on with")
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
		if *chosen == "" {
			p.replicas(m)
			return nil
		}
		if why := replicas.Refusal(m, *chosen); why != "" {
			return errors.New(why + "; nothing was changed")
		}
		if err = replicas.Use(ctx, s.client, m, *chosen, o.clock()); err == nil {
			p.printf("Replica %s is current. The others are rebuilt from it.\n", *chosen)
		}
		return err
	}
	return command
}

func (p *printer) replicas(m *v1alpha1.VolumeMirror) {
	rows := [][]cell{{{"REPLICA", head}, {"NODE", head}, {"STATE", head}, {"SINCE", head}, {"NOTE", head}}}
	for _, r := range m.Status.Replicas {
		note := ""
		switch {
		case r.State == v1alpha1.ReplicaCurrent && r.AwaySince != nil:
			note = "it has all writes, and is unavailable"
		case r.State == v1alpha1.ReplicaCurrent:
			note = "it has all writes"
		case r.State == v1alpha1.ReplicaSyncing || r.FailedRebuilds > 0:
			note = "a rebuild has not finished, so it may mix old and new data"
		case r.State == v1alpha1.ReplicaStale:
			note = "it may lack writes, and lacks all since then: " + r.Message
		}
		rows = append(rows, []cell{plain(r.Name), plain(r.Node), plain(string(r.State)), plain(r.Since.UTC().Format(time.RFC3339)), {note, busy}})
	}
	p.table("", rows)
}
