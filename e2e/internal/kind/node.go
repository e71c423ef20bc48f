package kind

import (
	"context"
	"fmt"
)

// shareDevices gives the node the kernel's /dev, in which partitions and NVMe
// namespaces appear later; Docker's is a copy from the container's start. It runs
// after the boot, so that the node's systemd sets up nothing in the host's /dev.
// kind mounts /sys read-only, and the CSI driver disconnects through it.
const shareDevices = `
mkdir /run/dev
mount -t devtmpfs devtmpfs /run/dev
mount --make-private /run/dev
mount --bind /dev/pts /run/dev/pts
mount --bind /dev/shm /run/dev/shm
mount --rbind /run/dev /dev
mount -o remount,rw /sys
`

const mountConfigfs = `mountpoint -q /sys/kernel/config || mount -t configfs configfs /sys/kernel/config`

// emptyConfigfs stands in for configfs on a host without the data path, where the agent
// would not start. It is below /lib/modules because the agent's pod mounts that
// read-only, so that every export fails instead of seeming to succeed.
const (
	emptyConfigfs      = "/lib/modules/empty-configfs"
	mountEmptyConfigfs = `
mount -t tmpfs tmpfs /lib/modules
for dir in hosts ports subsystems; do mkdir -p ` + emptyConfigfs + `/nvmet/$dir; done`
)

// prepareNode makes the node a storage node, and returns the chart's values for it.
func (c cluster) prepareNode(ctx context.Context, drive string, dataPath bool) ([]string, error) {
	// The modules are loaded already, by the host's own modprobe.
	values := []string{"agent.blockDevices={" + drive + "}", "agent.loadModules=false", "csiNode.loadModules=false"}
	script := shareDevices + mountConfigfs
	if !dataPath {
		script = shareDevices + mountEmptyConfigfs
		values = append(values, "agent.extraArgs={--configfs-root="+emptyConfigfs+"}")
	}
	if err := c.run.Run(ctx, "docker", "exec", nodeName, "sh", "-euc", script); err != nil {
		return nil, fmt.Errorf("mount devices and configfs in the node: %w", err)
	}
	return values, nil
}
