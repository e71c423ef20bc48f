package kubectl

import (
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/undelete"
)

func newUndelete(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "undelete CLAIM [--apply]",
		Short: "Get back a deleted claim that a clone or a pod still holds",
		Long: `Get back a claim that is Terminating because it is being cloned, or because a pod uses it.

With --apply, replace it by an equal claim with the same volume and data. Its pods and
clones go on, and new pods can use it. The command may be repeated if it is interrupted.`,
		Args: oneOf("claim"),
	}
	apply := command.Flags().Bool("apply", false, "replace the claim")
	command.RunE = func(command *cobra.Command, args []string) error {
		s, err := o.connect()
		if err != nil {
			return err
		}
		ctx, p := command.Context(), newPrinter(command.OutOrStdout())
		name := strings.TrimPrefix(strings.TrimPrefix(args[0], "pvc/"), "persistentvolumeclaim/")
		plan, err := undelete.Find(ctx, s.client, client.ObjectKey{Namespace: s.namespace, Name: name})
		if err != nil {
			return err
		}
		p.printf("Claim %s is created again, with the data of PersistentVolume %s.\n", name, plan.Volume.Name)
		if !*apply {
			p.printf("Nothing was changed. Repeat the command with --apply.\n")
			return nil
		}
		if err := plan.Apply(ctx, s.client); err != nil {
			return err
		}
		p.printf("The claim is bound.\n")
		return nil
	}
	return command
}
