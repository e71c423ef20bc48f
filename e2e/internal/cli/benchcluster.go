package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/distort-io/distort/e2e/internal/measure/cluster"
)

func newBenchCluster() *cobra.Command {
	var b cluster.Benchmark
	var classes, size string
	cmd := &cobra.Command{
		Use:   "bench-cluster",
		Short: "Compare StorageClasses of any driver in the cluster of KUBECONFIG",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if b.Size, err = resource.ParseQuantity(size); err != nil {
				return fmt.Errorf("SIZE %q: must be a quantity such as 1Gi", size)
			}
			config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil).ClientConfig()
			if err != nil {
				return fmt.Errorf("KUBECONFIG: %w", err)
			}
			config.QPS = -1 // the client's own limit would be in the times
			if b.Client, err = kubernetes.NewForConfig(config); err != nil {
				return err
			}
			b.Classes, b.Progress = strings.Fields(strings.ReplaceAll(classes, ",", " ")), cmd.ErrOrStderr()
			table, err := b.Run(cmd.Context())
			fmt.Fprint(cmd.OutOrStdout(), table)
			return err
		},
	}
	cmd.Flags().StringVar(&classes, "classes", "", "StorageClasses, separated by commas")
	cmd.Flags().StringVar(&size, "size", "1Gi", "size of each claim")
	cmd.Flags().StringVar(&b.Image, "image", cluster.DefaultImage, "image with sh and sleep, and with fio or apt-get")
	cmd.Flags().IntVar(&b.Burst, "burst", 30, "how many claims and pods are created at once")
	cmd.Flags().IntVar(&b.Turns, "turns", 3, "how often each class is measured")
	cmd.Flags().DurationVar(&b.Runtime, "runtime", 15*time.Second, "time of each job of fio")
	return cmd
}
