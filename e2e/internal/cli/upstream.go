package cli

import (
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
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite/upstream"
)

// backends are the folders of e2e/upstream.
var backends = []string{"kernel", "lvm-thin", "replicated", "spdk", "zfs", "nfs"}

// needKubelet matches the specs that test what kubelet itself does with a volume, which the fast lab's stand-in does not.
const needKubelet = "subPath|fsgroupchangepolicy|mismatched mode|unused volumes|in-use ReadWriteOncePod"

// upstreamCommand has the flags of lab upstream.
type upstreamCommand struct {
	backend, focus string
	parallel       int
	fast, fresh    bool
}

func newUpstream() *cobra.Command {
	var u upstreamCommand
	cmd := &cobra.Command{
		Use:   "upstream",
		Short: "Run or resume Kubernetes' external storage suite, in the lab or in the cluster of KUBECONFIG",
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return u.run(cmd) },
	}
	cmd.Flags().StringVar(&u.backend, "backend", "kernel", fmt.Sprintf("one of %v", backends))
	cmd.Flags().StringVar(&u.focus, "focus", "", "run only the specs whose names match this regular expression")
	cmd.Flags().IntVar(&u.parallel, "parallel", 3, "how many specs run at once")
	cmd.Flags().BoolVar(&u.fast, "fast", false, "start the fast lab, which leaves out the specs that need kubelet")
	cmd.Flags().BoolVar(&u.fresh, "fresh", false, "forget the outcomes of earlier runs")
	return cmd
}

func (u upstreamCommand) check() error {
	if !slices.Contains(backends, u.backend) {
		return fmt.Errorf("--backend %q: must be one of %v", u.backend, backends)
	}
	if _, err := regexp.Compile(u.focus); err != nil {
		return fmt.Errorf("--focus %q: %w", u.focus, err)
	}
	if u.parallel < 1 {
		return fmt.Errorf("--parallel %d: must be at least 1", u.parallel)
	}
	return nil
}

func (u upstreamCommand) run(cmd *cobra.Command) error {
	if err := u.check(); err != nil {
		return err
	}
	root, err := repo.Root()
	if err != nil {
		return err
	}
	l, err := openLab(cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	kubeconfig := os.Getenv("KUBECONFIG")
	if kubeconfig == "" || kubeconfig == l.Kubeconfig() {
		return changeLab(cmd, func(ctx context.Context, out io.Writer, l *lab.Lab) error {
			run, err := u.inLab(ctx, out, l, root)
			if err != nil {
				return err
			}
			return runUpstream(cmd, run, u.fresh)
		})
	}
	cluster, err := contextOf(kubeconfig)
	if err != nil {
		return err
	}
	return runUpstream(cmd, u.inCluster(root, cluster, kubeconfig), u.fresh)
}

// inCluster returns the run for any cluster. Each cluster has its own file of outcomes.
func (u upstreamCommand) inCluster(root, cluster, kubeconfig string) upstream.Run {
	return upstream.Run{
		Definition: filepath.Join(root, "e2e", "upstream", u.backend),
		Results:    filepath.Join(root, "dist", "upstream", cluster+"-"+u.backend+".jsonl"),
		Kubeconfig: kubeconfig,
		Kubectl:    "kubectl",
		Focus:      u.focus,
		Parallel:   u.parallel,
	}
}

// inLab makes the lab ready for the suite, and returns the run for it.
func (u upstreamCommand) inLab(ctx context.Context, out io.Writer, l *lab.Lab, root string) (upstream.Run, error) {
	if u.backend == "spdk" {
		return upstream.Run{}, errors.New("--backend spdk: this command does not set up SPDK in the lab; set KUBECONFIG to a cluster that has a target")
	}
	// These are built first, because a build starves the guests.
	made, err := prepare.Make(ctx, out, []string{prepare.StepUpstreamImages, prepare.StepUpstreamSuite})
	if err != nil {
		return upstream.Run{}, err
	}
	state, down := l.State()
	fast := u.fast || down == nil && state.Fast
	if err := startForUpstream(ctx, out, l, planForUpstream(u.backend, fast)); err != nil {
		return upstream.Run{}, err
	}
	if err := furnishForUpstream(ctx, out, l, root, u.backend, made); err != nil {
		return upstream.Run{}, err
	}
	bin, err := linkClients(l)
	if err != nil {
		return upstream.Run{}, err
	}
	run := u.inCluster(root, "lab", l.Kubeconfig())
	if fast {
		run = u.inCluster(root, "fast-lab", l.Kubeconfig())
		run.Skip = needKubelet
	}
	run.Kubectl = filepath.Join(bin, "kubectl")
	run.Registries = filepath.Join(root, prepare.UpstreamRegistries)
	return run, nil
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
