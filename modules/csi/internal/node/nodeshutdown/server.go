package nodeshutdown

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
)

// clientsStopped is the file in the host's /run that the script creates when the servers of shared volumes may end.
const clientsStopped = "distort-clients-stopped"

// clientsPatience ends before the plugin stops waiting for the pods, since a server needs the plugin for its volume.
const clientsPatience = podGracePeriod - ownWork - 5*time.Second

// AwaitClients is for the server of a shared volume that is asked to end. It returns at once unless systemd shuts the host
// down. The pods of this node then get SIGTERM at the same time, and need the server for their last writes.
func AwaitClients(ctx context.Context, units Units, runDir string) error {
	asking, cancel := context.WithTimeout(ctx, systemdTimeout)
	defer cancel()
	stopping, err := units.Stopping(asking)
	if errors.Is(err, systemd.ErrAbsent) {
		return nil
	}
	if err != nil || !stopping {
		return err
	}
	_, err = awaitFile(ctx, filepath.Join(runDir, clientsStopped), clientsPatience)
	return err
}
