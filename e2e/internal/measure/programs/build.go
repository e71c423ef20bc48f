package programs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/repo"
)

// Each of these returns the path of a program, which it builds when it is first called.
var (
	managerProgram = buildOnce("distort-manager", raceDetector, "build", "./modules/manager/cmd/distort-manager")
	csiProgram     = buildOnce("distort-csi", raceDetector, "build", "./modules/csi/cmd/distort-csi")
	agentProgram   = buildOnce("agent.test", raceDetector, "test", "-c", "-vet=off", "./modules/agent/internal/app")
	pluginProgram  = buildOnce("kubectl-distort", false, "build", "./modules/manager/cmd/kubectl-distort")
)

// buildOnce takes the arguments of the go command.
func buildOnce(name string, race bool, verb string, args ...string) func() (string, error) {
	return sync.OnceValues(func() (string, error) { return build(name, race, verb, args) })
}

// build keeps a program in the checkout's bin. All test packages share it there, because the go command
// does not link a program again that is up to date. The flags are those of the images or of the
// race detector's tests, whose libraries are in Go's cache.
func build(name string, race bool, verb string, args []string) (path string, err error) {
	root, err := repo.Root()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "bin", "test-programs")
	flags := []string{"-ldflags=-w"} // debug information makes the link slow
	env := []string{"CGO_ENABLED=0"}
	if race {
		dir += "-race"
		flags = append(flags, "-race")
		env = nil
	}
	unlock, err := lockDirectory(dir)
	if err != nil {
		return "", err
	}
	defer unlock()

	path = filepath.Join(dir, name)
	command := exec.Command("go", slices.Concat([]string{verb, "-o", path}, flags, args)...)
	command.Dir = root
	command.Env = append(command.Environ(), env...)
	if out, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", name, err, out)
	}
	return path, nil
}

// lockDirectory creates a directory, and waits until no other process builds into it.
func lockDirectory(path string) (unlock func(), err error) {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return nil, err
	}
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(dir.Fd()), unix.LOCK_EX); err != nil {
		_ = dir.Close()
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return func() { _ = dir.Close() }, nil
}
