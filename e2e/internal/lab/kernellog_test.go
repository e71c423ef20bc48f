package lab

import "testing"

func TestKernelErrorsAreToldApart(t *testing.T) {
	for line, want := range map[string]KernelError{
		"I/O error, dev nvme1c1n1, sector 325680 op 0x1:(WRITE)":              DeviceError,
		"Buffer I/O error on dev dm-2, logical block 0, async page read":      DeviceError,
		"Buffer I/O error on dev dm-2, logical block 1, lost sync page write": LostWrite,
		"Aborting journal on device dm-2-8.":                                  Ext4Error,
		"EXT4-fs (dm-2): I/O error while writing superblock":                  Ext4Error,
		"XFS (dm-2): log I/O error -5":                                        XFSError,
		"INFO: task fio:314 blocked for more than 120 seconds.":               HungTask,
		"BUG: kernel NULL pointer dereference, address: 0000000000000000":     KernelBug,
		"nvme nvme2: failed to connect socket: -110":                          "",
	} {
		if got := kernelErrorOf([]byte(line)); got != want {
			t.Errorf("%q is %q, want %q", line, got, want)
		}
	}
}
