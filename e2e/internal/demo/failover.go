package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/ledger"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Lab is what the demo does besides using the cluster; lab.Lab is one.
type Lab interface {
	PowerOff(ctx context.Context, node string) error
	PowerOn(ctx context.Context, node string) error
	Plugin(ctx context.Context, out io.Writer, args ...string) error
}

// keepAlive is longer than the default, which an emulated node can miss. It is in seconds.
const keepAlive = "10"

// Replicated is the way of the volume that loses a storage node.
func Replicated() Way {
	return Way{Title: "two replicas", Name: "replicated", Parameters: map[string]string{
		"volume-manager": "lvm-thin", "transport": "tcp", "replicas": "2", "keep-alive-tmo": keepAlive,
	}}
}

// replicate gives the second storage node a drive, and returns the name of a volume that is on both nodes and is being written.
func (d *Demo) replicate(ctx context.Context, s *shown) (string, error) {
	since := time.Now()
	err := errors.Join(d.Flow.ClaimDrives(ctx, d.Second.Drives[:1]), d.Flow.CreateClass(ctx, s.way.Class()), d.Flow.CreateClaim(ctx, s.way.Claim()))
	if err != nil {
		return "", err
	}
	bound, err := d.Flow.WaitBound(ctx, s.way.Claim().Name, since)
	if err == nil {
		s.setPod, err = d.Flow.CreateSet(ctx, s.way.Pod(d.Image, d.Nodes[0]))
	}
	if err == nil {
		err = d.Flow.WaitRunning(ctx, s.pod(), d.Nodes[0])
	}
	if err == nil {
		s.sum, err = d.Flow.WriteFile(ctx, s.pod(), file, fileMiB)
	}
	if err == nil {
		err = ledger.Start(ctx, d.Flow, s.pod())
	}
	if err == nil {
		_, err = ledger.AwaitRound(ctx, d.Flow, s.pod())
	}
	return bound.Volume, err
}

// replicas waits for a state of a volume's replicas, and describes them.
func (d *Demo) replicas(ctx context.Context, volume, what string, done func(*v1alpha1.VolumeMirror) bool) (string, error) {
	m, err := d.Flow.WaitMirror(ctx, volume, what, done)
	if err != nil {
		return "", err
	}
	return flow.Replicas(m), nil
}

// loseNode cuts the power of the second storage node, and says how the pod has fared.
func (d *Demo) loseNode(ctx context.Context, s *shown, volume string) (string, error) {
	if err := d.Lab.PowerOff(ctx, d.Second.Name); err != nil {
		return "", err
	}
	log, err := ledger.AwaitRound(ctx, d.Flow, s.pod())
	if err == nil {
		err = d.Flow.DropCaches(ctx, d.Nodes[0])
	}
	if err != nil {
		return "", err
	}
	same, err := d.sameSum(ctx, s, s.pod())
	if err != nil {
		return "", err
	}
	replicas, err := d.replicas(ctx, volume, "has lost a replica", func(m *v1alpha1.VolumeMirror) bool { return !flow.Replicated(m) })
	return fmt.Sprintf("no write failed, and the longest round of the workload took %.0fs (keep-alive %ss); %s; %s", log.Longest.Seconds(), keepAlive, same, replicas), err
}

// heal boots that node, and compares the replicas when both are current.
func (d *Demo) heal(ctx context.Context, s *shown, volume string) (string, error) {
	if err := d.Lab.PowerOn(ctx, d.Second.Name); err != nil {
		return "", err
	}
	replicas, err := d.replicas(ctx, volume, "has both replicas again", flow.Replicated)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	var result v1alpha1.Verification
	err = d.Lab.Plugin(ctx, &out, "verify", volume, "--output=json")
	if err != nil || json.Unmarshal([]byte(out.String()), &result) != nil || result.Error != "" || result.DifferentBytes+result.DiscardedBytes > 0 {
		return "", errors.Join(fmt.Errorf("kubectl distort verify: %s", out.String()), err)
	}
	_, err = ledger.AwaitRound(ctx, d.Flow, s.pod())
	return replicas + "; kubectl distort verify finds them equal", err
}

// losePod cuts the power of the pod's node, and waits for the StatefulSet's next pod.
func (d *Demo) losePod(ctx context.Context, s *shown) (string, error) {
	if err := errors.Join(d.Lab.PowerOff(ctx, d.Nodes[0]), d.Flow.WaitNode(ctx, d.Nodes[0], false)); err != nil {
		return "", err
	}
	marked := time.Now()
	if err := d.Flow.WaitRunning(ctx, s.pod(), d.Nodes[1]); err != nil {
		return "", err
	}
	took := time.Since(marked)
	same, err := d.sameSum(ctx, s, s.pod())
	return fmt.Sprintf("it runs on %s, %s after Kubernetes has marked the node; %s", d.Nodes[1], seconds(took), same), err
}
