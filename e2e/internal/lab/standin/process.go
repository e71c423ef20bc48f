package standin

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/lab/guest/container"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
)

const (
	restartDelay = time.Second
	// lostCode is the exit code of a container whose node went off, as containerd has it.
	lostCode = 255
)

// process is a container of a pod, through all its restarts.
type process struct {
	pod    *pod
	spec   *corev1.Container
	status corev1.ContainerStatus
	// running is nil unless it runs.
	running *instance
	// logStart is where the last start begins in the log.
	logStart int64
}

// instance is one start of a container.
type instance struct {
	container.Spec
	pid int
	// ctx ends with it.
	ctx context.Context
}

func newProcess(p *pod, spec *corev1.Container) *process {
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}
	return &process{pod: p, spec: spec, status: corev1.ContainerStatus{Name: spec.Name, Image: spec.Image, State: waiting}}
}

func (c *process) logFile() string {
	o := c.pod.object
	return filepath.Join(c.pod.node.LogDir, fmt.Sprintf("%s_%s_%s_%.8s.log", o.Namespace, o.Name, c.spec.Name, o.UID))
}

// leavesMessage reports whether the container gets a file for its termination message. Only the owner of a job reads one.
func (c *process) leavesMessage() bool {
	return c.pod.object.Spec.RestartPolicy == corev1.RestartPolicyNever && len(c.pod.object.OwnerReferences) > 0
}

func (c *process) messageFile() string { return filepath.Join(c.pod.dir(), "containers", c.spec.Name) }

// endedForGood reports whether the container has ended and is not restarted. The caller holds the mutex.
func (c *process) endedForGood() bool {
	ended, policy := c.status.State.Terminated, c.pod.object.Spec.RestartPolicy
	return ended != nil && (policy == corev1.RestartPolicyNever || policy == corev1.RestartPolicyOnFailure && ended.ExitCode == 0)
}

// keepRunning runs the container as the restart policy says. When ctx ends, it stops the
// container and returns once that has ended, which a write without an answer can hold up.
func (c *process) keepRunning(boot, ctx context.Context) {
	for done := false; !done && retry(ctx, "run "+c.pod.String(), func() error { return c.runOnce(boot, ctx) }); {
		if c.pod.node.change(func() { done = c.endedForGood() }); !done {
			pause(ctx, restartDelay)
		}
	}
}

// runOnce returns an error only if the container has not started.
func (c *process) runOnce(boot, ctx context.Context) error {
	n := c.pod.node
	image, err := n.Images.Find(c.spec.Image)
	if err != nil {
		n.change(func() {
			c.status.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImageNeverPull", Message: err.Error()}}
		})
		return err
	}
	spec, err := c.describe(ctx, image)
	if err != nil {
		return c.pod.warn("Failed", err)
	}
	input, err := json.Marshal(spec)
	if err != nil {
		return err
	}
	log, err := os.OpenFile(c.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	logStart, err := log.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}

	life, end := context.WithCancel(boot)
	said, say := io.Pipe()
	code, lost := 0, error(nil)
	go func() {
		defer end()
		defer say.Close()
		request := guestexec.Request{Args: container.Command(c.pod.object.Spec.HostPID, c.pod.networkFile())}
		code, lost = n.Guest.Run(boot, request, guestexec.Streams{In: bytes.NewReader(input), Out: log, Err: say})
	}()
	run := &instance{Spec: spec, ctx: life}
	first, _ := bufio.NewReader(said).ReadString('\n')
	go func() { _, _ = io.Copy(io.Discard, said) }()
	if _, err := fmt.Sscanf(first, container.Started, &run.pid); err != nil {
		<-life.Done()
		if boot.Err() != nil {
			return boot.Err()
		}
		return c.pod.warn("Failed", fmt.Errorf("start container %s: %s", c.spec.Name, cmp.Or(first, fmt.Sprint(lost))))
	}
	began := now()
	n.change(func() {
		if c.status.State.Terminated != nil {
			c.status.RestartCount++
		}
		c.running, c.logStart = run, logStart
		c.status.State, c.status.Ready = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: began}}, c.spec.ReadinessProbe == nil
	})
	c.attend(ctx, run)
	if boot.Err() != nil || lost != nil {
		code = lostCode
	}
	var message string
	if c.leavesMessage() {
		message, _ = n.Guest.Output(boot, "cat", c.messageFile()) // a node that is off has none
	}
	n.change(func() {
		c.running, c.status.Ready = nil, false
		c.status.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: int32(code), Message: message, StartedAt: began, FinishedAt: now()}}
	})
	return nil
}

// attend probes and registers a container that runs, and stops it when ctx ends. It returns when the container has ended.
func (c *process) attend(ctx context.Context, run *instance) {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	if probe := c.spec.ReadinessProbe; probe != nil && (probe.HTTPGet != nil || probe.TCPSocket != nil) {
		helpers.Go(func() { c.keepProbing(run.ctx, probe) })
	}
	if slices.ContainsFunc(run.Mounts, func(m container.Mount) bool { return m.Source == kubeletDir && m.Shared }) {
		helpers.Go(func() { c.pod.node.servePlugin(run.ctx) })
	}
	select {
	case <-run.ctx.Done():
	case <-ctx.Done():
	}
	c.signal(run, "-TERM")
	pause(run.ctx, c.pod.gracePeriod())
	c.signal(run, "-KILL")
	<-run.ctx.Done()
}

func (c *process) signal(run *instance, signal string) {
	if run.ctx.Err() != nil {
		return
	}
	if _, err := c.pod.node.Guest.Output(run.ctx, "kill", signal, strconv.Itoa(run.pid)); err != nil && run.ctx.Err() == nil {
		slog.Warn("stop "+c.pod.String(), "error", err)
	}
}
