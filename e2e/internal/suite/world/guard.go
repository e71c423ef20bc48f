package world

// probeKernel prints the error of a misaligned read from a device that fails all I/O.
const probeKernel = `dmsetup create probe --table '0 128 error'; python3 -c '
import errno, mmap, os
try:
    os.preadv(os.open("/dev/mapper/probe", os.O_RDONLY | os.O_DIRECT), [memoryview(mmap.mmap(-1, 8192))[1:4097]], 0)
except OSError as e:
    print(errno.errorcode[e.errno])'; dmsetup remove --retry probe`

// NeedsGuard reports whether a node's kernel passes misaligned buffers on to the device mapper, instead of refusing them.
func (w *World) NeedsGuard(node string) bool {
	w.T.Helper()
	return w.On(node, probeKernel) != "EINVAL"
}

// MustSurviveMisalignedBuffers sends direct requests from such buffers, and fails unless each gets EINVAL or succeeds.
func (w *World) MustSurviveMisalignedBuffers(volumes ...*Volume) {
	w.T.Helper()
	for _, v := range volumes {
		if said := w.In(v.Name, "workload --misaligned "+v.Path()+" 2>&1 || true"); said != "ok" {
			w.T.Fatalf("%s: %s", v.Claim, said)
		}
	}
}
