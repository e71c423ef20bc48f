// Package realspdk gives tests a real nvmf_tgt where there is one, and a host for it.
package realspdk

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// SocketVariable names the socket of a target that runs already.
const SocketVariable = "SPDK_TARGET_SOCK"

const patience = 30 * time.Second

// Client returns the client of a real target, and a directory in which that sees
// files: the target behind SPDK_TARGET_SOCK, or one of Start.
func Client(t *testing.T) (*rpc.Client, string) {
	t.Helper()
	socket := os.Getenv(SocketVariable)
	if socket == "" {
		socket = Start(t).Socket()
	}
	client := rpc.New(socket)
	t.Cleanup(func() { client.Close() })
	version, err := client.Version(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("SPDK %s behind %s", version, socket)
	return client, filepath.Dir(socket)
}

// Target is an nvmf_tgt that belongs to one test.
type Target struct {
	t            *testing.T
	program, dir string
	args         []string
	process      *exec.Cmd
	ended        chan error
}

// Start runs the nvmf_tgt of PATH until the test ends: on one core, with 512 MiB, without huge pages
// and without PCI devices. Without one the test is skipped.
func Start(t *testing.T, args ...string) *Target {
	t.Helper()
	program, err := exec.LookPath("nvmf_tgt")
	if err != nil {
		t.Skipf("no real SPDK: have nvmf_tgt in PATH; tests that do not kill it also take %s", SocketVariable)
	}
	// A path of a socket has at most 107 bytes, which a test's directory may exceed.
	dir, err := os.MkdirTemp("", "spdk")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	target := &Target{t: t, program: program, dir: dir, args: args}
	t.Cleanup(target.stop)
	target.start()
	return target
}

// Socket is the path of its RPC server, in a directory that goes with the test.
func (x *Target) Socket() string { return filepath.Join(x.dir, "spdk.sock") }

// Restart kills the target with SIGKILL and starts another.
func (x *Target) Restart() {
	x.t.Helper()
	if err := x.process.Process.Kill(); err != nil {
		x.t.Fatalf("nvmf_tgt had ended by itself: %v", err)
	}
	<-x.ended
	x.start()
}

func (x *Target) start() {
	x.t.Helper()
	x.process = nil
	log, err := os.OpenFile(filepath.Join(x.dir, "log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		x.t.Fatal(err)
	}
	defer log.Close()
	// Packages are tested side by side, so their targets share a core. Without trace entries a killed
	// target leaves no file in /dev/shm.
	args := []string{"-r", x.Socket(), "-m", "0x1", "--disable-cpumask-locks", "--num-trace-entries", "0", "-s", "512", "--no-huge", "--no-pci"}
	process, ended := exec.Command(x.program, append(args, x.args...)...), make(chan error, 1)
	process.Stdout, process.Stderr = log, log
	if err := process.Start(); err != nil {
		x.t.Fatal(err)
	}
	x.process, x.ended = process, ended
	go func() { ended <- process.Wait() }()
	if err := ready(x.t.Context(), x.Socket()); err != nil {
		x.t.Fatal(err)
	}
}

func (x *Target) stop() {
	if x.process == nil {
		return
	}
	_ = x.process.Process.Signal(syscall.SIGTERM) // it may have ended
	var err error
	select {
	case err = <-x.ended:
	case <-time.After(patience):
		_ = x.process.Process.Kill()
		err = fmt.Errorf("it did not end in %s: %w", patience, <-x.ended)
	}
	if err != nil {
		const tail = 4096
		text, _ := os.ReadFile(filepath.Join(x.dir, "log"))
		x.t.Errorf("nvmf_tgt: %v\n%s", err, text[max(0, len(text)-tail):])
	}
}

// ready waits until the target answers.
func ready(ctx context.Context, socket string) error {
	client := rpc.New(socket)
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		err := client.Call(ctx, "framework_wait_init", nil, nil)
		if err == nil {
			return nil
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("nvmf_tgt does not answer: %w", err)
		}
	}
}
