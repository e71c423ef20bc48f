package nfsd

import "fmt"

// leasesSwitch is the only way to keep nfsd from granting delegations. It applies to the whole node, until that reboots.
const leasesSwitch = "/proc/sys/fs/leases-enable"

// disableDelegations must precede each start. In a grace period, nfsd of Linux 6.12 delegates a file to the first client
// that opens it again, although others had it open too. That client cannot return the delegation before the grace period
// ends, and the others cannot claim the file or any of their further locks until then. So they lose them.
func disableDelegations() error {
	if err := writeControl(leasesSwitch, "0"); err != nil {
		return fmt.Errorf("disable NFS delegations: %w", err)
	}
	return nil
}
