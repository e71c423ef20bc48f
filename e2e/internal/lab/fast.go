package lab

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/distort-io/distort/e2e/internal/lab/controlplane"
	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
	"github.com/distort-io/distort/e2e/internal/lab/layers"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/network"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/process"
	"github.com/distort-io/distort/e2e/internal/lab/standin"
)

const (
	// StandInCommand is the hidden command that runs the fast lab's stand-in for kubelet.
	StandInCommand = "kubelet-stand-in"
	hostNode       = string(layout.Host)
	// closedPort is one on which no guest listens. Its kernel refuses a connection without waking a process.
	closedPort = 9
)

func (l *Lab) images() layers.Store { return layers.Store(filepath.Join(l.dir, "images")) }

// ServeAs lets the fast lab run its workload image under the name of a public one.
func (l *Lab) ServeAs(name string) error { return l.images().Alias(prepare.WorkloadImage, name) }

func (l *Lab) hostSocket() string { return filepath.Join(l.guestDir(hostNode), "exec.sock") }

// PodOutput is what a pod of the fast lab has printed, also after it was deleted.
func (l *Lab) PodOutput(namespace, pod string) (string, error) {
	files, err := filepath.Glob(filepath.Join(l.podLogDir(), namespace+"_"+pod+"_*.log"))
	var newest []byte
	var written time.Time
	for _, file := range files { // an earlier test may have had a pod of this name
		info, err := os.Stat(file)
		if err == nil && info.ModTime().After(written) {
			written = info.ModTime()
			newest, err = os.ReadFile(file)
		}
		if err != nil {
			return "", err
		}
	}
	return string(newest), err
}

func (l *Lab) podLogDir() string { return filepath.Join(l.LogDir(), "pods") }

// guestFiles are what the guests of a lab boot from.
func (l *Lab) guestFiles(state State) guest.Files {
	files := prepare.GuestFiles(state.Artifacts)
	if state.Fast {
		files.Layers = string(l.images())
	}
	return files
}

// unpack adds the images of artifacts to the fast lab's store.
func (l *Lab) unpack(ctx context.Context, artifacts ...string) error {
	for _, artifact := range artifacts {
		archives, err := prepare.Images(artifact)
		if err != nil {
			return err
		}
		for _, archive := range archives {
			if err := l.images().Add(ctx, archive); err != nil {
				return err
			}
		}
	}
	return nil
}

// startStandIn starts the node that is not emulated, and the stand-in for the kubelets of all nodes.
func (l *Lab) startStandIn(rec *record) error {
	if err := errors.Join(os.MkdirAll(l.podLogDir(), 0o755), os.RemoveAll(l.guestDir(hostNode)), os.MkdirAll(l.guestDir(hostNode), 0o700)); err != nil {
		return err
	}
	made := rec.state.Artifacts
	for name, command := range map[string][]string{
		hostNode: {"unshare", "--mount", "--pid", "--fork", "--kill-child", filepath.Join(made[prepare.StepInitrd], prepare.GuestProgram),
			guestspec.Host, prepare.GuestTree(made), string(l.images()), l.hostSocket()},
		StandInCommand: {rec.state.Program, StandInCommand, l.dir},
	} {
		if _, err := l.start(rec, name, command[0], command[1:]...); err != nil {
			return err
		}
	}
	return nil
}

// RunStandIn is StandInCommand. It runs in the lab's network.
func (l *Lab) RunStandIn(ctx context.Context) error {
	config, err := l.Config()
	if err != nil {
		return err
	}
	config.Host = layout.APIServer()
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	serving, err := controlplane.KubeletTLS(l.credentialsDir())
	if err != nil {
		return err
	}
	listener, err := tls.Listen("tcp", net.JoinHostPort(layout.HostAddress, strconv.Itoa(standin.Port)), serving)
	if err != nil {
		return err
	}
	host, err := l.Guest(hostNode)
	if err != nil {
		return err
	}
	machines := []standin.Machine{{
		Name: hostNode, Address: layout.HostAddress, Labels: map[string]string{layout.RoleLabel: hostNode},
		Taints: []corev1.Taint{{Key: layout.RoleLabel, Value: hostNode, Effect: corev1.TaintEffectNoSchedule}},
		Guest:  host, Boot: l.bootOf(hostNode, host), Answers: func(context.Context) bool { return true }, Bridge: network.Bridge,
	}}
	for _, node := range l.Nodes() {
		// A container lasts as long as its connection, which without keep-alive outlives an outage.
		dial := func(ctx context.Context, port int) (net.Conn, error) {
			return (&net.Dialer{KeepAlive: -1}).DialContext(ctx, "tcp", net.JoinHostPort(node.Address(), strconv.Itoa(port)))
		}
		guest := guestexec.NewClient(node.Name, func(ctx context.Context) (net.Conn, error) { return dial(ctx, guestspec.ExecPort) })
		machines = append(machines, standin.Machine{
			Name: node.Name, Address: node.Address(), Labels: node.Labels(), Guest: guest, Boot: l.bootOf(node.Name, guest),
			PodCIDR: netip.MustParsePrefix(node.PodCIDR()),
			Answers: func(ctx context.Context) bool {
				ctx, cancel := context.WithTimeout(ctx, guestProbe)
				defer cancel()
				_, err := dial(ctx, closedPort)
				return errors.Is(err, syscall.ECONNREFUSED)
			},
		})
	}
	return standin.Run(ctx, standin.Config{Client: client, CA: string(config.CAData), Machines: machines, Images: l.images(), LogDir: l.podLogDir(), Listener: listener})
}

// bootOf returns the Boot of a standin.Machine. A boot is the life of one emulator.
func (l *Lab) bootOf(name string, guest *guestexec.Client) func(context.Context) (context.Context, error) {
	const poll = 500 * time.Millisecond
	return func(ctx context.Context) (context.Context, error) {
		var id process.Identity
		if err := wait.PollUntilContextCancel(ctx, poll, true, func(ctx context.Context) (bool, error) {
			state, err := l.State()
			if id = state.Processes[name]; err != nil || !l.table.Running(id) {
				return false, err
			}
			return askGuest(ctx, guest)
		}); err != nil {
			return nil, fmt.Errorf("wait for %s: %w", name, err)
		}
		boot, off := context.WithCancel(ctx)
		go wait.UntilWithContext(boot, func(context.Context) {
			if !l.table.Running(id) {
				off()
			}
		}, guestPoll)
		return boot, nil
	}
}
