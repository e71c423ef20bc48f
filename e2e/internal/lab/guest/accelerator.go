package guest

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
)

// Accelerator is what runs a guest's processor, by QEMU's name for it.
type Accelerator string

// Accelerators.
const (
	KVM       Accelerator = "kvm"
	Emulation Accelerator = "tcg"
)

// KVMBootTime is how long a kernel may take to start its first process with KVM. Emulation
// is no slower than that, so a KVM that needs longer is not worth having.
const KVMBootTime = 30 * time.Second

// emulatedCPU is all the emulator has, without what makes its memory accesses
// slow: five levels of page tables, protection that is switched at every
// copy between kernel and user, and the claim that copying byte by byte is fast.
const emulatedCPU = "max,la57=off,smap=off,smep=off,pku=off,erms=off"

// arguments describe the machine without its devices.
func (a Accelerator) arguments() []string {
	cpu := emulatedCPU
	if a == KVM {
		cpu = "host"
	}
	return []string{"-accel", string(a), "-machine", "q35", "-cpu", cpu, "-smp", cpus(), "-nographic", "-no-reboot", "-nodefaults"}
}

// Boots returns an error unless the guests' kernel starts its first process in time.
func (a Accelerator) Boots(ctx context.Context, files Files, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, emulator, append(a.arguments(),
		"-m", "512", "-serial", "stdio", "-kernel", files.Kernel, "-initrd", files.Initrd, "-append", kernelCommandLine)...)
	var said bytes.Buffer
	cmd.Stderr = &said
	console, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	booted := false
	for lines := bufio.NewScanner(console); !booted && lines.Scan(); {
		booted = strings.Contains(lines.Text(), guestspec.KernelIsUp)
	}
	cancel()
	_ = cmd.Wait() // it was killed, or has said why it ended
	if booted {
		return nil
	}
	return fmt.Errorf("no guest boots with %s within %s: %s", a, limit, strings.TrimSpace(said.String()))
}
