package kind

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/modules/api/identity"
)

// dataPathModules are the target and the initiator of NVMe/TCP.
var dataPathModules = []string{"nvmet", "nvmet-tcp", "nvme-tcp"}

// loadModules loads the data path's modules and returns those that the kernel lacks.
// root is the host's file system.
func loadModules(ctx context.Context, run command.Runner, root fs.FS) (missing []string) {
	for _, module := range dataPathModules {
		if _, err := fs.Stat(root, "sys/module/"+strings.ReplaceAll(module, "-", "_")); err == nil {
			continue
		}
		if run.Run(ctx, "modprobe", "--", module) != nil {
			missing = append(missing, module)
		}
	}
	return missing
}

// checkNoExports fails while the host's kernel exports volumes of DISTORT. They would
// outlive a deleted cluster, and a new cluster's agent would take them for orphans.
func checkNoExports(root fs.FS) error {
	const subsystems = "sys/kernel/config/nvmet/subsystems"
	found, err := fs.Glob(root, path.Join(subsystems, identity.VolumeNQN("")+"*"))
	if err != nil || len(found) == 0 {
		return err
	}
	return fmt.Errorf("this host exports %d DISTORT volumes, such as /%s: if they belong to the kind cluster, delete their pods and PersistentVolumeClaims, "+
		"or remove the container %s and reboot; if the host is a storage node of another cluster, use another host", len(found), found[0], nodeName)
}
