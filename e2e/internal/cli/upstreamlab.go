package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// fewVolumes is a node's limit that the lab's drives can fill, as one spec does.
const fewVolumes = "csiNode.maxVolumes=16"

// planForUpstream returns the lab in which Kubernetes' storage suite tests a backend.
func planForUpstream(backend string, fast bool) plan {
	p := plan{storageNodes: 1, fast: fast, snapshots: backend != "kernel"}
	if backend == "replicated" {
		p.storageNodes = 2
	}
	p.chart.Values = []string{fewVolumes, "sharedVolumes.enabled=true"}
	if p.snapshots {
		p.chart.Values = append(p.chart.Values, snapshotsEnabled)
	}
	if fast {
		// Most pods of the suite have an fsGroup, and this lab has no kubelet to apply it.
		p.chart.Values = append(p.chart.Values, "csiNode.fsGroup=Always")
	}
	return p
}

// startForUpstream starts the planned lab. If a lab runs already, it gives that one the plan's chart.
func startForUpstream(ctx context.Context, out io.Writer, l *lab.Lab, p plan) error {
	state, down := l.State()
	if down != nil {
		if err := p.check(); err != nil {
			return err
		}
		return up(ctx, out, l, p)
	}
	if p.fast && !state.Fast {
		return errors.New("--fast: a full lab is running; stop it with: lab down")
	}
	if len(l.Nodes()) < len(layout.WithStorageNodes(p.storageNodes)) {
		return fmt.Errorf("this backend needs %d storage nodes; stop the running lab with: lab down", p.storageNodes)
	}
	return installPlanned(ctx, out, l, p)
}

// furnishForUpstream gives the running lab the suite's images, tools and storage.
func furnishForUpstream(ctx context.Context, out io.Writer, l *lab.Lab, root, backend string, made prepare.Artifacts) error {
	if _, err := l.Push(ctx, prepare.StepUpstreamImages, made); err != nil {
		return err
	}
	if err := installCrictl(ctx, l, root); err != nil {
		return err
	}
	if err := spareStorageNodes(ctx, l); err != nil {
		return err
	}
	if backend == "zfs" || backend == "nfs" {
		return declarePool(ctx, out, l, "storage")
	}
	return claimDrives(ctx, out, l)
}

// spareStorageNodes keeps the suite's pods from starving the agent, which every spec waits for.
func spareStorageNodes(ctx context.Context, l *lab.Lab) error {
	f, err := newFlow(l)
	if err != nil {
		return err
	}
	for _, node := range l.Nodes() {
		if node.Role == layout.Storage {
			err = errors.Join(err, f.Spare(ctx, node.Name))
		}
	}
	return err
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
