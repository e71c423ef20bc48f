package kubectl

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard"
	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/cache"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

func newDashboard(o *options) *cobra.Command {
	command := &cobra.Command{
		Use:   "dashboard",
		Short: "Open a read-only page with problems, nodes, volumes and their I/O",
		Long: `Open a read-only page that shows what needs attention, the nodes with their drives and pools,
and each claim with its replicas and I/O. With --namespace, it shows only the claims of that namespace.

The page is served on 127.0.0.1 until the command is interrupted. Its address contains a secret:
a user of this machine who has the address can read the page with your permissions.`,
		Example: `  kubectl distort dashboard
  kubectl distort dashboard --no-browser --port 8400`,
		Args: none,
	}
	port := command.Flags().Uint16("port", 0, "the port on 127.0.0.1; without it, any free one")
	noBrowser := command.Flags().Bool("no-browser", false, "only print the address")
	command.RunE = func(command *cobra.Command, _ []string) error {
		settings, err := o.dashboardOptions(*port)
		if err != nil {
			return err
		}
		d, err := dashboard.Listen(command.Context(), settings)
		if err != nil {
			return err
		}
		newPrinter(command.OutOrStdout()).printf("The dashboard is at %s\nKeep this address to yourself. Press Ctrl+C to stop.\n", d.URL())
		if *noBrowser {
			return d.Serve(command.Context())
		}
		remove, err := dashboard.OpenBrowser(d.URL())
		if err != nil {
			newPrinter(command.ErrOrStderr()).printf("No browser was opened: %v\n", err)
		} else {
			defer remove()
		}
		return d.Serve(command.Context())
	}
	return command
}

func (o *options) dashboardOptions(port uint16) (dashboard.Options, error) {
	s, err := o.connect()
	if err != nil {
		return dashboard.Options{}, err
	}
	set, err := s.clientset()
	if err != nil {
		return dashboard.Options{}, err
	}
	unlimited := rest.CopyConfig(s.config)
	unlimited.Timeout = 0
	watcher, err := client.NewWithWatch(unlimited, client.Options{Scheme: s.client.Scheme(), Mapper: s.client.RESTMapper()})
	if err != nil {
		return dashboard.Options{}, fmt.Errorf("create a client: %w", err)
	}
	kubeconfig, err := o.kube.ToRawKubeConfigLoader().RawConfig()
	if err != nil {
		return dashboard.Options{}, fmt.Errorf("read the kubeconfig: %w", err)
	}
	return dashboard.Options{
		Source:    cache.Source{List: s.client.List, Watch: watcher.Watch},
		Gatherer:  *s.gatherer,
		Plugins:   top.Plugins{Config: s.config, Clientset: set, Timeout: min(o.timeout, nodeTimeout)},
		Cluster:   cmp.Or(*o.kube.APIServer, *o.kube.Context, kubeconfig.CurrentContext, s.config.Host),
		Namespace: *o.kube.Namespace,
		Port:      port,
	}, nil
}
