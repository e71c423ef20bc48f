package nodeshutdown

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
)

// UnitName is the name of the hook's unit on the host.
const UnitName = "distort-shutdown.service"

// MaxGracePeriod is the longest time that pods can be given.
const MaxGracePeriod = 10 * time.Minute

// unitTimeout is longer than all waits of the script together, and shorter than the
// 30 minutes after which systemd forces a reboot.
const unitTimeout = MaxGracePeriod + 10*time.Minute

// podsStopped is the file in the plugin's folder that the script creates when the pods have ended and their volumes are flushed.
const podsStopped = "pods-stopped"

// podGracePeriod is the terminationGracePeriodSeconds of the plugin's pod in the chart. With CRI-O, systemd kills
// the plugin that long after SIGTERM. With containerd, it does so after its default timeout.
const podGracePeriod = 90 * time.Second

// ownWork is the longest time that the plugin needs to prepare the volumes for the shutdown.
const ownWork = 40 * time.Second

// kubelets are the units that run kubelet in several distributions. systemd ignores those that a host does not have.
var kubelets = []string{
	"kubelet.service", "k3s.service", "k3s-agent.service", "rke2-server.service", "rke2-agent.service",
	"k0scontroller.service", "k0sworker.service", "snap.microk8s.daemon-kubelite.service",
}

// The script runs on the host, because the plugin sees no other pod's processes and may not be running at the time.
//
//go:embed shutdown.sh
var script string

// Units is the host's service manager; systemd.Dir is one.
type Units interface {
	Ensure(ctx context.Context, unit systemd.ShutdownUnit) error
	Stopping(ctx context.Context) (bool, error)
	StopTimeout(ctx context.Context) (time.Duration, error)
}

// Hook keeps the host's network up until the pods that use volumes, the plugin and the agent have ended, and
// the volumes are flushed. By itself, systemd stops the network without waiting for containers.
type Hook struct {
	Units Units
	// PluginDir is the plugin's folder in kubelet's directory, which has the same path on the host.
	PluginDir string
	// GracePeriod is how long pods may take after SIGTERM. Zero turns the hook off.
	GracePeriod time.Duration
}

// Install writes the script and starts its unit. The unit outlives the plugin, and runs the script that was written last.
func (h Hook) Install(ctx context.Context) error {
	path := filepath.Join(h.PluginDir, "shutdown.sh")
	if h.GracePeriod == 0 {
		return removeFile(path)
	}
	if err := removeFile(filepath.Join(h.PluginDir, podsStopped)); err != nil {
		return err
	}
	if err := h.writeScript(path); err != nil {
		return fmt.Errorf("write the shutdown script: %w", err)
	}
	return h.Units.Ensure(ctx, systemd.ShutdownUnit{
		Name: UnitName, Description: "Orderly shutdown of the pods with DISTORT volumes",
		Command: []string{"/bin/sh", path},
		Timeout: unitTimeout,
		// kubelet would start the containers again. The plugin and the agent look for the file that the last unit creates.
		StopsAfter: append(slices.Clone(kubelets), "systemd-user-sessions.service"),
		// The host's mounts of volumes stay as long as remote-fs.target does. LVM's blk-availability.service removes mapped devices.
		// A pod on a storage node may use a dataset of that node's NFS server.
		StopsBefore: []string{
			"network.target", "network-online.target", "remote-fs.target", "blk-availability.service",
			"containerd.service", "crio.service", "nfs-server.service",
		},
	})
}

// AwaitPods waits until the script has stopped the pods, but not so long that systemd kills the plugin.
// systemd may send SIGTERM to the plugin and the pods at once, and the pods need the plugin for their last writes.
func (h Hook) AwaitPods(ctx context.Context) error {
	began := time.Now()
	killedAfter, err := h.killTimeout(ctx)
	if err != nil {
		return err
	}
	remaining := killedAfter - ownWork - time.Since(began)
	_, err = awaitFile(ctx, filepath.Join(h.PluginDir, podsStopped), remaining)
	return err
}

// killTimeout is the shortest time from SIGTERM to SIGKILL of the plugin, with either container runtime.
func (h Hook) killTimeout(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, systemdTimeout)
	defer cancel()
	timeout, err := h.Units.StopTimeout(ctx)
	return min(timeout, podGracePeriod), err
}

func (h Hook) writeScript(path string) error {
	seconds := strconv.Itoa(int(h.GracePeriod.Seconds()))
	text := strings.Replace(script, "@GRACE_SECONDS@", seconds, 1)
	if err := os.MkdirAll(h.PluginDir, 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", []byte(text), 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func removeFile(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove a file of the shutdown unit: %w", err)
	}
	return nil
}
