package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The pool of `lab pool`, and the chart's default network domain. The pool is a sparse file, with
// room for the reservations of several upstream specs at once.
const (
	poolName = "tank"
	poolSize = "12G"
	domain   = "default"
)

func newClaim() *cobra.Command {
	return &cobra.Command{
		Use:   "claim",
		Short: "Claim the NVMe drives of all storage nodes",
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return changeRunningLab(cmd, claimDrives) },
	}
}

func claimDrives(ctx context.Context, out io.Writer, l *lab.Lab) error {
	f, err := newFlow(l)
	if err != nil {
		return err
	}
	var serials []string
	for _, node := range l.Nodes() {
		serials = append(serials, node.Drives...)
	}
	if err := f.ClaimDrives(ctx, serials); err != nil {
		return err
	}
	fmt.Fprintln(out, "claimed", serials)
	return nil
}

const snapshotsEnabled = "snapshots.enabled=true"

func newSnapshots() *cobra.Command {
	return &cobra.Command{
		Use:   "snapshots",
		Short: "Serve VolumeSnapshots: their CRDs, snapshot-controller, and the chart's class \"distort\"",
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return changeRunningLab(cmd, serveSnapshots) },
	}
}

func serveSnapshots(ctx context.Context, out io.Writer, l *lab.Lab) error {
	if err := l.ServeSnapshots(ctx); err != nil {
		return err
	}
	return installProduct(ctx, out, l, install.Chart{Values: []string{snapshotsEnabled}})
}

func newPool() *cobra.Command {
	return &cobra.Command{
		Use:   "pool [storage-node]",
		Short: "Give a storage node the ZFS pool \"" + poolName + "\" and an NFS server, and declare the pool",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeRunningLab(cmd, func(ctx context.Context, out io.Writer, l *lab.Lab) error {
				return declarePool(ctx, out, l, append(args, "storage")[0])
			})
		},
	}
}

func declarePool(ctx context.Context, out io.Writer, l *lab.Lab, name string) error {
	node, err := layout.FindIn(l.Nodes(), name)
	if err != nil {
		return err
	}
	if node.Role != layout.Storage {
		return fmt.Errorf("guest %q is a %s: a pool needs a storage node", name, node.Role)
	}
	guest, err := l.Guest(name)
	if err != nil {
		return err
	}
	guid, err := servePool(ctx, out, guest)
	if err != nil {
		return err
	}
	if err := installProduct(ctx, out, l, install.Chart{Values: []string{"agent.nfs=true"}}); err != nil {
		return err
	}
	f, err := newFlow(l)
	if err != nil {
		return err
	}
	if err := f.DeclarePools(ctx, name, domain, guid); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	if _, err := f.WaitStorageNode(ctx, name, v1alpha1.ReasonObservationSucceeded); err != nil {
		return err
	}
	fmt.Fprintf(out, "pool %s (GUID %s) of %s is declared and ready\n", poolName, guid, name)
	return nil
}

// restorePool does what a host does at boot: it imports the pool, if the guest has one.
func restorePool(ctx context.Context, out io.Writer, l *lab.Lab, name string) error {
	guest, err := l.Guest(name)
	if err != nil {
		return err
	}
	if has, err := zpool.HasDisk(ctx, guest, poolName); err != nil || !has {
		return err
	}
	_, err = servePool(ctx, out, guest)
	return err
}

// servePool loads ZFS, imports or creates the pool, starts the NFS server, and returns the
// pool's GUID.
func servePool(ctx context.Context, out io.Writer, guest *guestexec.Client) (string, error) {
	made, err := prepare.Make(ctx, out, []string{prepare.StepZFS})
	if err != nil {
		return "", err
	}
	if err := zpool.Load(ctx, guest, made[prepare.StepZFS]); err != nil {
		return "", err
	}
	guid, err := zpool.Ensure(ctx, guest, poolName, poolSize)
	if err != nil {
		return "", err
	}
	return guid, zpool.ServeNFS(ctx, guest)
}
