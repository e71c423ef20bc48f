package kubectl

import (
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/forcedetach"
)

func newForceDetach(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "force-detach CLAIM [--node NODE | --all-nodes] [--apply]",
		Short: "Take a volume from a dead node, or end the pods that wait for a dead drive",
		Long: `Show which node has a claim's volume, and which pods use it there.

With --apply, fence that node off the volume and delete those pods. Their I/O fails, and
what they have not written to the volume yet is lost. The volume keeps its data.

An unreachable node also loses the other volumes of those pods, and the pods that use them.`,
		Args: oneOf("claim"),
	}
	var nodes forcedetach.Nodes
	command.Flags().StringVar(&nodes.Name, "node", "", "the node to take it from, if several have it")
	command.Flags().BoolVar(&nodes.All, "all-nodes", false, "take it from every node that has it")
	command.MarkFlagsMutuallyExclusive("node", "all-nodes")
	apply := command.Flags().Bool("apply", false, "fence the node, and delete the pods")
	command.RunE = func(command *cobra.Command, args []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		name := strings.TrimPrefix(strings.TrimPrefix(args[0], "pvc/"), "persistentvolumeclaim/")
		plans, err := forcedetach.Find(ctx, s.client, client.ObjectKey{Namespace: s.namespace, Name: name}, nodes)
		if err != nil {
			return err
		}
		if len(plans) == 0 {
			p.printf("No node has the volume of claim %s, so there is nothing to detach.\n", name)
			return nil
		}
		for _, plan := range plans {
			p.detachPlan(plan)
		}
		if !*apply {
			p.printf("Nothing was changed. Repeat the command with --apply.\n")
			return nil
		}
		for _, plan := range plans {
			if err := plan.Apply(ctx, s.client, o.driverNamespace); err != nil {
				return err
			}
		}
		return nil
	}
	return command
}

func (p *printer) detachPlan(plan *forcedetach.Plan) {
	for _, v := range plan.Volumes {
		p.printf("Node %s loses volume %s of claim %s, and any writes that it still holds.\n", plan.Node, v.Handle.Name, v.Claim)
		if v.Server != nil {
			p.printf("The volume's NFS server is on that node, and is moved. The clients on other nodes pause meanwhile.\n")
		}
		if v.Successor != "" {
			p.printf("Node %s uses the volume through that node, and takes it over. Its I/O pauses meanwhile.\n", v.Successor)
		}
		if v.Relay != "" {
			p.printf("That node uses the volume through node %s, whose plugin must run to fence it.\n", v.Relay)
		}
	}
	for i := range plan.Pods {
		p.printf("Pod %s is deleted.\n", plan.Pods[i].Name)
	}
	for _, claim := range plan.ForeignClaims {
		p.printf("Claim %s belongs to another driver, and is not fenced. Make sure that the node is off.\n", claim)
	}
	if !plan.Dead {
		p.printf("The node is not marked as unreachable, so its kubelet must end the pods. If it has just died, run this command again in a minute.\n")
	}
}
