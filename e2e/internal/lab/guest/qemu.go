package guest

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// emulator is the program that runs a guest.
const emulator = "qemu-system-x86_64"

// cpus of each guest: one, unless DISTORT_CPUS is 2.
// With two, emulated in parallel, a guest's kernel can die
// of a breakpoint while it patches its own code (int3 at a static key), because
// the other CPU still runs the translation of the old code. Two host CPUs are
// kept busy by three guests anyway.
//
// A second one that could be plugged in, and never is: for a machine that can only
// have one, the emulator leaves out the memory barriers of the guest's code (QEMU
// 7.2, tcg_gen_mb), as if its own I/O ran on that CPU too. It does not: now and then
// each of driver and device waits for the other, and a drive answers nothing until
// its driver resets it, a minute later.
func cpus() string { return cmp.Or(os.Getenv("DISTORT_CPUS"), "1") + ",maxcpus=2" }

// Machine is all that the emulator needs to know.
type Machine struct {
	Node layout.Node
	// Accelerator runs its processor.
	Accelerator Accelerator
	// Tap is the host's end of its network device.
	Tap string
	// Kernel and Initrd are files.
	Kernel, Initrd string
	// RootDisk and ImageDisk are this guest's own (qcow2), LabDisk is shared.
	RootDisk, ImageDisk, LabDisk string
	// Layers is a directory that a guest of the fast lab reads in place of ImageDisk.
	Layers string
	// DriveFile returns the file behind an emulated NVMe drive or a spare disk.
	DriveFile func(serial string) string
	// Console receives the serial console, Monitor is the path of the control
	// socket (QMP).
	Console, Monitor string
	// SPDK gives it an IOMMU, huge pages and a second CPU.
	SPDK bool
	// Counter is the plugin that counts its instructions, or empty. It keeps the count in the file Instructions.
	Counter, Instructions string
	// Extra are further arguments of the emulator.
	Extra []string
}

// What a machine has for SPDK: the chart's default of huge pages, and memory for them and the target.
// With the IOMMU's default width of addresses SPDK cannot map its memory. Interrupts are not
// remapped under KVM. A second CPU stays offline until a managed target needs it.
const (
	spdkMiB        = 768
	spdkIOMMU      = "intel-iommu,aw-bits=48"
	spdkParameters = " maxcpus=1 hugepages=256 intel_iommu=on iommu=pt vfio_iommu_type1.allow_unsafe_interrupts=1"
)

// Arguments is the emulator's command line.
//
// Without romfile= the firmware of the network card waits for a network boot.
// cache=unsafe leaves flushing to the host, which survives the guest.
func (m Machine) Arguments() []string {
	args, memory, parameters := m.Accelerator.arguments(), m.Node.MemoryMiB, strings.TrimSpace(kernelCommandLine+clockParameter()+" "+os.Getenv("DISTORT_KERNEL_ARGS"))
	if m.SPDK {
		// The IOMMU must be the first device.
		args, memory, parameters = append(args, "-smp", "2", "-device", spdkIOMMU), memory+spdkMiB, parameters+spdkParameters
	}
	args = append(args,
		"-name", m.Node.Name, "-m", strconv.Itoa(memory),
		"-chardev", "file,id=console,append=on,path="+escape(m.Console), "-serial", "chardev:console",
		"-qmp", "unix:"+m.Monitor+",server=on,wait=off",
		"-kernel", m.Kernel, "-initrd", m.Initrd, "-append", parameters,
		"-netdev", "tap,id=net0,ifname="+m.Tap+",script=no,downscript=no",
		"-device", "virtio-net-pci,netdev=net0,romfile=,mac="+m.Node.MAC(),
		"-device", "virtio-rng-pci",
	)
	if m.Counter != "" {
		args = append(args, "-plugin", "file="+escape(m.Counter)+",out="+escape(m.Instructions))
	}
	args = append(args, virtioDisk("root", serialRoot, m.RootDisk, "qcow2")...)
	if m.Layers != "" {
		args = append(args, "-virtfs", "local,security_model=none,readonly=on,mount_tag="+serialImages+",path="+escape(m.Layers))
	} else {
		args = append(args, virtioDisk("images", serialImages, m.ImageDisk, "qcow2")...)
	}
	args = append(args, virtioDisk("lab", serialLab, m.LabDisk, "raw")...)
	for i, serial := range m.Node.Drives {
		drive, err := FindDrive(m.Node, serial)
		if err != nil {
			panic(err) // serial is one of the node's
		}
		args = append(args, drive.arguments(i, m.DriveFile(serial), m.SPDK && serial == m.Node.SPDKDrive())...)
	}
	for _, serial := range m.Node.Disks {
		args = append(args, "-drive", "if=none,cache=unsafe,format=raw,id="+serial+",file="+escape(m.DriveFile(serial)),
			"-device", "virtio-blk-pci,drive="+serial+",serial="+serial)
	}
	return slices.Concat(args, []string{"-device", "pcie-root-port,id=" + SpareSlot + ",chassis=" + spareChassis}, m.Extra)
}

// kernelCommandLine: interface names stay eth0 and a panic ends the machine. The
// rest saves emulated CPU: no mitigations, no auditing, no security module that
// has no policy here anyway, no zeroing of huge pages or allocations, and no verification of the
// clock, which on a busy host would end in reading an emulated timer. Programs and
// libraries keep their addresses, or the emulator translates them again for each process.
//
// The kernel does without cmpxchg16b. QEMU 7.2 can leave an operand of the instruction before it
// in EFLAGS, and an interrupt at that moment crashes the guest.
const kernelCommandLine = "console=ttyS0 panic=-1 quiet net.ifnames=0 mitigations=off audit=0 lsm=yama transparent_hugepage=never tsc=reliable" +
	" norandmaps init_on_alloc=0 clearcpuid=cx16"

func virtioDisk(id, serial, file, format string) []string {
	drive := "if=none,cache=unsafe,id=" + id + ",format=" + format + ",file=" + escape(file)
	if format == "raw" {
		drive += ",readonly=on"
	}
	return []string{"-drive", drive, "-device", "virtio-blk-pci,drive=" + id + ",serial=" + serial}
}

// escape doubles commas, which separate the emulator's options.
func escape(path string) string { return strings.ReplaceAll(path, ",", ",,") }
