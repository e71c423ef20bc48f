// Package nodeshutdown tells, when the driver is asked to end, whether the
// whole node goes down or only the driver's pod does, as in an upgrade.
//
// A process in a container is not told. There are three signs, one of which is there
// however a node is shut down (docs/explanation/node-shutdown.md): the state of systemd,
// the file that keeps users from logging in to a host that goes down, and the
// condition that kubelet sets before it ends pods for a graceful shutdown.
//
// Hook makes systemd wait for the pods and the driver before it stops the network.
package nodeshutdown

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
)

// queryTimeout bounds the question to the API server, which may be unreachable
// by now.
const queryTimeout = 3 * time.Second

// systemdTimeout bounds the question to systemd, which is busy when a shutdown begins.
const systemdTimeout = 15 * time.Second

// kubeletSays is in the message of the Ready condition during a graceful
// shutdown (Kubernetes, pkg/kubelet/nodeshutdown).
const kubeletSays = "node is shutting down"

// Detector looks for signs that the node goes down.
type Detector struct {
	// Marker is a file that exists while the host goes down; empty is none.
	Marker string
	// Patience is how long the marker may come after the request to end: systemd
	// ends containers and makes the file at the same time.
	Patience time.Duration
	// Units may be nil.
	Units Units
	// Node reads the Node object.
	Node func(ctx context.Context) (*corev1.Node, error)
}

// GoingDown returns the sign that the node goes down, or false when none was
// seen in time. The errors are those of looking, for the log; a sign needs none
// of them to have gone well.
func (d Detector) GoingDown(ctx context.Context) (sign string, down bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		sign string
		err  error
	}
	signs := []func(context.Context) (string, error){d.systemState, d.marker, d.condition}
	answers := make(chan answer, len(signs))
	for _, look := range signs {
		go func() {
			sign, err := look(ctx)
			answers <- answer{sign, err}
		}()
	}
	var failures []error
	for range cap(answers) {
		a := <-answers
		if a.sign != "" {
			return a.sign, true, nil
		}
		failures = append(failures, a.err)
	}
	return "", false, errors.Join(failures...)
}

// systemState does not come late, unlike the marker, which systemd creates only when all login sessions have ended.
func (d Detector) systemState(ctx context.Context) (string, error) {
	if d.Units == nil {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, systemdTimeout)
	defer cancel()
	stopping, err := d.Units.Stopping(ctx)
	if errors.Is(err, systemd.ErrAbsent) {
		return "", nil
	}
	if !stopping {
		return "", err
	}
	return "systemd is stopping", nil
}

func (d Detector) condition(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	n, err := d.Node(ctx)
	if err != nil {
		return "", fmt.Errorf("read the Node: %w", err)
	}
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue && strings.Contains(c.Message, kubeletSays) {
			return "condition Ready of the Node: " + c.Message, nil
		}
	}
	return "", nil
}

// marker waits for the file.
func (d Detector) marker(ctx context.Context) (string, error) {
	if d.Marker == "" {
		return "", nil
	}
	exists, err := awaitFile(ctx, d.Marker, d.Patience)
	if !exists {
		return "", err
	}
	return "file " + d.Marker, nil
}
