package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/preflight"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// plan is the lab that a command starts.
type plan struct {
	// snapshots gives the cluster VolumeSnapshots before the chart is installed.
	snapshots bool
	// bare is a cluster without DISTORT.
	bare bool
	// fast is the lab without kubelet.
	fast         bool
	storageNodes int
	// count has the emulators count the guests' instructions.
	count bool
	// disk is one of prepare.ImageDisks; empty means the usual one.
	disk string
	// chart has values beside those of e2e/values.yaml.
	chart install.Chart
}

// check refuses a plan that is wrong or too large for this machine.
func (p plan) check() error {
	if p.storageNodes < 1 || p.storageNodes > layout.MaxStorageNodes {
		return fmt.Errorf("--storage-nodes %d: must be from 1 to %d", p.storageNodes, layout.MaxStorageNodes)
	}
	if _, err := prepare.Catalogue(os.Getenv(prepare.EnvKubernetes)); err != nil {
		return err
	}
	return preflight.Lab(layout.WithStorageNodes(p.storageNodes))
}

func newUp() *cobra.Command {
	var p plan
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Prepare what is missing, start the lab after cleaning up an earlier one, and install DISTORT",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := p.check(); err != nil {
				return err
			}
			return changeLab(cmd, func(ctx context.Context, out io.Writer, l *lab.Lab) error {
				if err := up(ctx, out, l, p); err != nil {
					return errors.Join(err, downAfterInterrupt(ctx, l))
				}
				return printNext(out, l)
			})
		},
	}
	cmd.Flags().BoolVar(&p.bare, "bare", false, "a cluster without DISTORT and its images")
	cmd.Flags().BoolVar(&p.fast, "fast", false, "the fast lab: no kubelet in the guests, and the controllers run on the host")
	cmd.MarkFlagsMutuallyExclusive("bare", "fast")
	cmd.Flags().IntVar(&p.storageNodes, "storage-nodes", 1, "how many nodes have drives: storage, storage-2, ...")
	return withKubernetesFlag(cmd)
}

// withKubernetesFlag lets a command choose the version of Kubernetes. The choice goes into
// the environment, where the suites and the commands that they run find it too.
func withKubernetesFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().Func("kubernetes", "`version` of Kubernetes, such as 1.31 (default $"+prepare.EnvKubernetes+", or the quickest to get)",
		func(version string) error { return os.Setenv(prepare.EnvKubernetes, version) })
	return cmd
}

// up makes the artifacts, boots from them, and installs the product.
func up(ctx context.Context, out io.Writer, l *lab.Lab, p plan) error {
	if p.bare {
		p.disk = prepare.StepBareDisk
	}
	steps := prepare.FullLabSteps(cmp.Or(p.disk, prepare.StepImageDisk))
	if p.fast {
		steps = prepare.FastLabSteps()
	}
	if p.count {
		steps = append(steps, prepare.StepCounter)
	}
	made, err := prepare.Make(ctx, out, steps)
	if err != nil {
		return err
	}
	if err := l.Up(ctx, made, p.storageNodes, p.fast); err != nil || p.bare {
		return err
	}
	return installPlanned(ctx, out, l, p)
}

// installPlanned installs the product in a running lab, as the plan says.
func installPlanned(ctx context.Context, out io.Writer, l *lab.Lab, p plan) error {
	if p.snapshots {
		if err := l.ServeSnapshots(ctx); err != nil {
			return err
		}
	}
	return installProduct(ctx, out, l, p.chart)
}

// downAfterInterrupt stops the lab if the user has pressed Ctrl-C. After a
// failure it stays, for inspection; the next start cleans up.
func downAfterInterrupt(ctx context.Context, l *lab.Lab) error {
	if ctx.Err() == nil {
		return nil
	}
	return l.Down(context.WithoutCancel(ctx))
}

// printNext hands a running lab over to its user.
func printNext(out io.Writer, l *lab.Lab) error {
	bin, err := linkClients(l)
	if err != nil {
		return fmt.Errorf("link kubectl and helm: %w", err)
	}
	fmt.Fprintf(out, `
The lab is up. Try:
  export PATH=%s:$PATH KUBECONFIG=%s
  kubectl get nvmedevices                       the drives
  kubectl distort dashboard                     a page with nodes, volumes and their I/O
  lab claim                                     claim all of them
  lab pool                                      a ZFS pool and NFS
  lab snapshots                                 VolumeSnapshots
  lab explain                                   which boundary a volume did not pass
  lab shell storage                             a shell in the storage node
  lab power off storage                         and "on"
  lab logs consumer-1/kubelet                   logs of nodes and control plane
  lab down                                      stop and remove it
`, bin, l.Kubeconfig())
	if address, running := l.Dashboard(); running {
		fmt.Fprintf(out, "\nA dashboard runs until then: %s\n", address)
	}
	return nil
}

// linkClients puts the lab's kubectl, its plugin and helm into the checkout's bin, which
// it returns.
func linkClients(l *lab.Lab) (string, error) {
	state, err := l.State()
	if err != nil {
		return "", err
	}
	root, err := repo.Root()
	if err != nil {
		return "", err
	}
	bin := filepath.Join(root, "bin")
	if err := os.MkdirAll(bin, 0o755); err != nil {
		return "", err
	}
	for program, step := range map[string]string{"kubectl": prepare.StepKubernetes, "helm": prepare.StepHelm, prepare.Explainer: prepare.StepProduct} {
		artifact, made := state.Artifacts[step]
		if !made {
			continue // a bare lab has no product
		}
		link := filepath.Join(bin, program)
		if err := os.RemoveAll(link); err != nil {
			return "", err
		}
		if err := os.Symlink(filepath.Join(artifact, program), link); err != nil {
			return "", err
		}
	}
	return bin, nil
}
