package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite/upstream"
)

// backends are the folders of e2e/upstream.
var backends = []string{"kernel", "lvm-thin", "replicated", "spdk", "zfs", "nfs"}

// fewVolumes is a node's limit that the lab's drives can fill, as one spec does.
const fewVolumes = "csiNode.maxVolumes=16"

func newUpstream() *cobra.Command {
	var backend, focus string
	var fresh bool
	var parallel int
	cmd := &cobra.Command{
		Use:   "upstream",
		Short: "Run or resume Kubernetes' external storage suite, in the lab or in the cluster of KUBECONFIG",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !slices.Contains(backends, backend) {
				return fmt.Errorf("--backend %q: must be one of %v", backend, backends)
			}
			if _, err := regexp.Compile(focus); err != nil {
				return fmt.Errorf("--focus %q: %w", focus, err)
			}
			if parallel < 1 {
				return fmt.Errorf("--parallel %d: must be at least 1", parallel)
			}
			root, err := repo.Root()
			if err != nil {
				return err
			}
			run := upstream.Run{
				Definition: filepath.Join(root, "e2e", "upstream", backend), Focus: focus, Kubeconfig: os.Getenv("KUBECONFIG"), Kubectl: "kubectl",
				Parallel: parallel,
			}
			results := func(cluster string) string {
				return filepath.Join(root, "dist", "upstream", cluster+"-"+backend+".jsonl")
			}
			l, err := openLab(cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if run.Kubeconfig != "" && run.Kubeconfig != l.Kubeconfig() {
				cluster, err := contextOf(run.Kubeconfig)
				if err != nil {
					return err
				}
				run.Results = results(cluster)
				return runUpstream(cmd, run, fresh)
			}
			return changeLab(cmd, func(ctx context.Context, out io.Writer, l *lab.Lab) error {
				if err := furnishForUpstream(ctx, out, l, root, backend); err != nil {
					return err
				}
				bin, err := linkClients(l)
				if err != nil {
					return err
				}
				run.Kubeconfig, run.Kubectl = l.Kubeconfig(), filepath.Join(bin, "kubectl")
				run.Registries, run.Results = filepath.Join(root, prepare.UpstreamRegistries), results("lab")
				return runUpstream(cmd, run, fresh)
			})
		},
	}
	cmd.Flags().StringVar(&backend, "backend", "kernel", fmt.Sprintf("one of %v", backends))
	cmd.Flags().StringVar(&focus, "focus", "", "run only the specs whose names match this regular expression")
	cmd.Flags().IntVar(&parallel, "parallel", 3, "how many specs run at once")
	cmd.Flags().BoolVar(&fresh, "fresh", false, "forget the outcomes of earlier runs")
	return cmd
}

func runUpstream(cmd *cobra.Command, run upstream.Run, fresh bool) error {
	made, err := prepare.Make(cmd.Context(), cmd.ErrOrStderr(), []string{prepare.StepUpstreamSuite})
	if err != nil {
		return err
	}
	run.Program = filepath.Join(made[prepare.StepUpstreamSuite], prepare.StorageSuite)
	if fresh {
		if err := os.Remove(run.Results); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return run.Do(cmd.Context(), os.Stdout)
}

// contextOf names the cluster of a kubeconfig, as part of a file name.
func contextOf(kubeconfig string) (string, error) {
	config, err := clientcmd.LoadFromFile(kubeconfig)
	if err != nil {
		return "", fmt.Errorf("KUBECONFIG must name one file: %w", err)
	}
	return "context-" + regexp.MustCompile(`[^\w.-]`).ReplaceAllString(cmp.Or(config.CurrentContext, "none"), "_"), nil
}

// furnishForUpstream starts the lab unless it runs, and gives it the suite's images, tools and storage.
func furnishForUpstream(ctx context.Context, out io.Writer, l *lab.Lab, root, backend string) error {
	if backend == "spdk" {
		return errors.New("--backend spdk: this command does not set up SPDK in the lab; set KUBECONFIG to a cluster that has a target")
	}
	state, down := l.State()
	p := plan{storageNodes: 1}
	if backend == "replicated" {
		p.storageNodes = 2
	}
	if down == nil && len(l.Nodes()) < len(layout.WithStorageNodes(p.storageNodes)) {
		return fmt.Errorf("--backend %s: needs %d storage nodes; stop the running lab with: lab down", backend, p.storageNodes)
	}
	if down != nil {
		if err := p.check(); err != nil {
			return err
		}
	}
	made, err := prepare.Make(ctx, out, []string{prepare.StepUpstreamImages})
	if err == nil && down != nil {
		err = up(ctx, out, l, p)
	}
	if err != nil {
		return err
	}
	if _, err := l.Push(ctx, prepare.StepUpstreamImages, made); err != nil {
		return err
	}
	if err := installCrictl(ctx, l, root); err != nil {
		return err
	}
	values := install.Chart{Values: []string{fewVolumes, "sharedVolumes.enabled=true"}}
	if state.Fast {
		// Most pods of the suite have an fsGroup, and this lab has no kubelet to apply it.
		values.Values = append(values.Values, "csiNode.fsGroup=Always")
	}
	f, err := newFlow(l)
	if err != nil {
		return err
	}
	// The suite's pods would starve the agent, which every spec waits for.
	for _, node := range l.Nodes() {
		if node.Role == layout.Storage {
			err = errors.Join(err, f.Spare(ctx, node.Name))
		}
	}
	if err != nil {
		return err
	}
	switch backend {
	case "kernel":
		if err := claimDrives(ctx, out, l); err != nil {
			return err
		}
		return installProduct(ctx, out, l, values)
	case "lvm-thin", "replicated":
		err = claimDrives(ctx, out, l)
	default:
		err = declarePool(ctx, out, l, "storage")
	}
	if err != nil {
		return err
	}
	if err := l.KeepValues(values); err != nil {
		return err
	}
	return serveSnapshots(ctx, out, l)
}

func installCrictl(ctx context.Context, l *lab.Lab, root string) error {
	script, err := os.ReadFile(filepath.Join(root, "e2e", "upstream", "crictl"))
	if err != nil {
		return err
	}
	for _, node := range l.Nodes() {
		guest, err := l.Guest(node.Name)
		if err == nil {
			_, err = guest.Pipe(ctx, bytes.NewReader(script), "sh", "-ec", "cat >/usr/bin/crictl; chmod 755 /usr/bin/crictl")
		}
		if err != nil {
			return fmt.Errorf("install crictl on %s: %w", node.Name, err)
		}
	}
	return nil
}
