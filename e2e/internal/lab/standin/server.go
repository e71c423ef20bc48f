package standin

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"time"

	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
	"k8s.io/utils/exec"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
)

// serve answers what the API server asks kubelet for kubectl exec, logs and port-forward.
func (c *cluster) serve(ctx context.Context) error {
	routes := http.NewServeMux()
	for route, handle := range map[string]func(*process, http.ResponseWriter, *http.Request) error{"exec": (*process).serveExec, "containerLogs": (*process).serveLog} {
		routes.HandleFunc("/"+route+"/{namespace}/{pod}/{container}", func(w http.ResponseWriter, r *http.Request) {
			found, err := c.find(r.PathValue("namespace"), r.PathValue("pod"), r.PathValue("container"))
			if err == nil {
				err = handle(found, w, r)
			}
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
			}
		})
	}
	routes.HandleFunc("/portForward/{namespace}/{pod}", c.servePortForward)
	server := &http.Server{Handler: routes, ReadHeaderTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	return server.Serve(c.Listener)
}

func (c *cluster) find(namespace, name, container string) (*process, error) {
	object, err := c.pods.Pods(namespace).Get(name)
	if err != nil {
		return nil, err
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if p := c.workers[object.UID]; p != nil {
		for _, found := range slices.Concat(p.containers, p.ephemeral) {
			if found.spec.Name == container {
				return found, nil
			}
		}
	}
	return nil, fmt.Errorf("pod %s has no container %s", name, container)
}

// serveLog sends what the last start of the container has printed so far.
func (c *process) serveLog(w http.ResponseWriter, r *http.Request) error {
	c.pod.node.mutex.Lock()
	start := c.logStart
	c.pod.node.mutex.Unlock()
	text, err := os.ReadFile(c.logFile())
	if err != nil {
		return err
	}
	lines := slices.Collect(bytes.Lines(text[start:]))
	if tail, err := strconv.Atoi(r.FormValue("tailLines")); err == nil {
		lines = lines[max(0, len(lines)-tail):]
	}
	_, err = w.Write(bytes.Join(lines, nil))
	return err
}

func (c *process) serveExec(w http.ResponseWriter, r *http.Request) error {
	options, err := remotecommand.NewOptions(r)
	if err != nil {
		return err
	}
	remotecommand.ServeExec(w, r, c, "", "", "", r.URL.Query()["command"], options, 0, remotecommand.DefaultStreamCreationTimeout, remotecommand.SupportedStreamingProtocols)
	return nil
}

// ExecInContainer implements remotecommand.Executor.
func (c *process) ExecInContainer(_ context.Context, _, _, _ string, command []string, in io.Reader, out, errOut io.WriteCloser, tty bool, _ <-chan remotecommand.TerminalSize, _ time.Duration) error {
	n := c.pod.node
	n.mutex.Lock()
	run, boot := c.running, n.boot
	n.mutex.Unlock()
	if run == nil {
		return fmt.Errorf("container %s does not run", c.spec.Name)
	}
	enter := []string{"nsenter", "--target", strconv.Itoa(run.pid), "--mount", "--pid", "--uts", "--ipc", "--net",
		"--setuid", strconv.Itoa(run.User), "--setgid", strconv.Itoa(run.Group), "--"}
	request := guestexec.Request{Args: append(enter, command...), Env: run.Env, KeepRunning: true, Terminal: tty, Rows: 24, Columns: 80}
	code, err := n.Guest.Run(boot, request, guestexec.Streams{In: in, Out: out, Err: errOut})
	if err == nil && code != 0 {
		return exec.CodeExitError{Err: fmt.Errorf("exit code %d", code), Code: code}
	}
	return err
}
