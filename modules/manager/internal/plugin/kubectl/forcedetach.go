package kubectl

import (
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/forcedetach"
)

func newForceDetach(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "force-detach CLAIM [--node NODE] [--apply]",
		Short: "Take a volume from a dead node, or end the pods that wait for a dead drive",
		Long: `Show which node has a claim's volume, and which pods use it there.

With --apply, fence that node off the volume and delete those pods. Their I/O fails, and
what they have not written to the volume yet is lost. The volume keeps its data.`,
		Args: oneOf("claim"),
	}
	node := command.Flags().String("node", "", "the node to take it from, if several have it")
	apply := command.Flags().Bool("apply", false, "fence the node, and delete the pods")
	command.RunE = func(command *cobra.Command, args []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		name := strings.TrimPrefix(strings.TrimPrefix(args[0], "pvc/"), "persistentvolumeclaim/")
		plan, err := forcedetach.Find(ctx, s.client, client.ObjectKey{Namespace: s.namespace, Name: name}, *node)
		if err != nil {
			return err
		}
		p.printf("Node %s loses volume %s, and any writes that it still holds.\n", plan.Node, plan.Volume.Name)
		for i := range plan.Pods {
			p.printf("Pod %s is deleted.\n", plan.Pods[i].Name)
		}
		if plan.Server != nil {
			p.printf("The volume's NFS server is on that node, and is moved. The clients on other nodes pause meanwhile.\n")
		}
		if plan.Successor != "" {
			p.printf("Node %s uses the volume through that node, and takes it over. Its I/O pauses meanwhile.\n", plan.Successor)
		}
		if plan.Relay != "" {
			p.printf("That node uses the volume through node %s, whose plugin must run to fence it.\n", plan.Relay)
		}
		if !plan.Dead {
			p.printf("The node is not marked as unreachable, so its kubelet must end the pods. If it has just died, run this command again in a minute.\n")
		}
		if !*apply {
			p.printf("Nothing was changed. Repeat the command with --apply.\n")
			return nil
		}
		return plan.Apply(ctx, s.client, o.driverNamespace)
	}
	return command
}
