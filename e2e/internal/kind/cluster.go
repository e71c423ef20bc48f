package kind

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"sigs.k8s.io/kind/pkg/apis/config/v1alpha4"
	kindcluster "sigs.k8s.io/kind/pkg/cluster"
	"sigs.k8s.io/kind/pkg/cluster/nodeutils"
	kindcmd "sigs.k8s.io/kind/pkg/cmd"
	kindexec "sigs.k8s.io/kind/pkg/exec"

	"github.com/distort-io/distort/e2e/internal/command"
)

const (
	clusterName = "distort"
	// nodeName is that of the only node, and of its container. Further nodes would
	// share its kernel, and so its NVMe-oF target and initiator.
	nodeName     = clusterName + "-control-plane"
	readyTimeout = 5 * time.Minute
)

// cluster is the kind cluster, which need not exist.
type cluster struct {
	provider *kindcluster.Provider
	run      command.Runner
	// dir holds the kubeconfig, the drive's file and the logs.
	dir string
}

func newCluster(run command.Runner, dir string) cluster {
	provider := kindcluster.NewProvider(kindcluster.ProviderWithDocker(), kindcluster.ProviderWithLogger(kindcmd.NewLogger()))
	return cluster{provider: provider, run: run, dir: dir}
}

func (c cluster) kubeconfig() string { return filepath.Join(c.dir, "kubeconfig") }

// create starts the cluster. A node that fails stays until delete, for its logs.
func (c cluster) create(config *v1alpha4.Cluster) error {
	err := c.provider.Create(clusterName, kindcluster.CreateWithV1Alpha4Config(config), kindcluster.CreateWithKubeconfigPath(c.kubeconfig()),
		kindcluster.CreateWithWaitForReady(readyTimeout), kindcluster.CreateWithRetain(true))
	if err != nil {
		return fmt.Errorf("create the cluster: %w", c.logged(err))
	}
	return nil
}

func (c cluster) delete() error {
	if err := c.provider.Delete(clusterName, c.kubeconfig()); err != nil {
		return fmt.Errorf("delete the cluster: %w", c.logged(err))
	}
	return nil
}

// load imports image archives into the node's containerd.
func (c cluster) load(ctx context.Context, archives []string) error {
	nodes, err := c.provider.ListInternalNodes(clusterName)
	if err != nil {
		return fmt.Errorf("list the nodes: %w", c.logged(err))
	}
	for _, node := range nodes {
		for _, archive := range archives {
			if err := ctx.Err(); err != nil {
				return err
			}
			file, err := os.Open(archive)
			if err != nil {
				return err
			}
			if err := errors.Join(c.logged(nodeutils.LoadImageArchive(node, file)), file.Close()); err != nil {
				return fmt.Errorf("load %s: %w", archive, err)
			}
		}
	}
	return nil
}

// saveLogs writes the node's journal and the logs of its containers to a file.
func (c cluster) saveLogs(ctx context.Context) (string, error) {
	path := filepath.Join(c.dir, "node.log")
	file, err := os.Create(path)
	if err != nil {
		return "", err
	}
	err = c.run.Pipe(ctx, nil, file, "docker", "exec", nodeName, "sh", "-c",
		"journalctl --no-pager; find /var/log/pods -name '*.log' -exec tail -v -n 200 {} +")
	return path, errors.Join(err, file.Close())
}

// logged writes to the log what a failed command printed, which kind's errors leave out.
func (c cluster) logged(err error) error {
	if failed := kindexec.RunErrorForError(err); failed != nil {
		fmt.Fprintf(c.run.Log, "+ %s\n%s\n", failed.PrettyCommand(), failed.Output)
	}
	return err
}
