package kubectl

import (
	"context"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func newVersion(o *options) *cobra.Command {
	command := &cobra.Command{Use: "version [--installed]", Short: "Print the version of this program, or of the installation", Args: none}
	installed := command.Flags().Bool("installed", false, "list the version and the image of each pod of DISTORT")
	command.RunE = func(command *cobra.Command, _ []string) error {
		if *installed {
			return printInstalled(command.Context(), o, newPrinter(command.OutOrStdout()))
		}
		_, err := fmt.Fprintln(command.OutOrStdout(), version())
		return err
	}
	return command
}

// printInstalled reads pods, because those of a DaemonSet can be older than the chart that was installed last.
func printInstalled(ctx context.Context, o *options, p *printer) error {
	s, err := o.connect()
	if err != nil {
		return err
	}
	var pods corev1.PodList
	if err := s.client.List(ctx, &pods, client.InNamespace(o.driverNamespace), client.MatchingLabels{"app.kubernetes.io/name": "distort"}); err != nil {
		return fmt.Errorf("list the pods of DISTORT: %w", err)
	}
	if len(pods.Items) == 0 {
		return fmt.Errorf("--driver-namespace %q: must be the namespace that DISTORT is installed in; it has no pod of DISTORT", o.driverNamespace)
	}
	rows := [][]cell{titles("POD", "NODE", "VERSION", "IMAGE")}
	for _, pod := range pods.Items {
		rows = append(rows, []cell{plain(pod.Name), plain(pod.Spec.NodeName), plain(strings.TrimPrefix(pod.Labels["helm.sh/chart"], "distort-")), plain(pod.Spec.Containers[0].Image)})
	}
	p.table("", rows)
	return nil
}

// version is that of the module the program was built from.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Version == "" {
		return "(devel)"
	}
	return info.Main.Version
}
