package world

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// fsck takes a device on a storage node and the passphrase, and changes nothing. e2fsck -n can succeed although it
// has skipped the journal.
const fsck = `exec 2>&1; device=$1; blockdev --flushbufs $device
kind() { blkid -p -o value -s TYPE $device; }
if [ "$(kind)" = crypto_LUKS ]; then
  printf %s "$2" | cryptsetup open --readonly --disable-keyring --key-file=- $device fsck-$$
  trap "dmsetup remove --retry fsck-$$" EXIT; device=/dev/mapper/fsck-$$
fi
if [ "$(kind)" = xfs ]; then xfs_repair -n $device; else e2fsck -fn $device; ! dumpe2fs -h $device | grep -E 'needs_recovery|with errors'; fi`

// MustBeClean checks the filesystems of volumes whose pods are gone, on their storage nodes.
func (w *World) MustBeClean(volumes ...*Volume) {
	w.T.Helper()
	w.together(volumes, func(ctx context.Context, v *Volume) error {
		if err := w.WaitDetached(ctx, v.Claim); err != nil {
			return err
		}
		stored, err := w.currentCopy(ctx, v)
		if err != nil {
			return err
		}
		guest, err := w.Lab.Guest(stored.GetTargetNode())
		if err != nil {
			return err
		}
		var replica Volume
		replica.Partition, _ = stored.(*v1alpha1.NVMePartition)
		replica.Pooled, _ = stored.(*v1alpha1.Volume)
		// A node that has verified the replicas may still have them attached.
		if err := w.Eventually(ctx, "nothing holds the device of "+v.Claim, func(ctx context.Context) (string, error) {
			return guest.Output(ctx, "sh", "-ec", `ls /sys/dev/block/$(stat -Lc %Hr:%Lr "$0")/holders`, replica.Device())
		}); err != nil {
			return err
		}
		if out, err := guest.Output(ctx, "sh", "-ec", fsck, "sh", replica.Device(), passphrase); err != nil {
			return fmt.Errorf("the filesystem of %s is not clean: %w\n%s", v.Claim, err, out)
		}
		return nil
	})
}

// currentCopy returns a current replica, or the volume's own object if it has no mirror.
func (w *World) currentCopy(ctx context.Context, v *Volume) (v1alpha1.Slice, error) {
	m := &v1alpha1.VolumeMirror{}
	if err := w.Client().Get(ctx, client.ObjectKey{Name: v.Volume}, m); err != nil {
		return v.Object().(v1alpha1.Slice), client.IgnoreNotFound(err)
	}
	current := m.Status.In(v1alpha1.ReplicaCurrent)
	if len(current) == 0 {
		return nil, fmt.Errorf("%s has no current replica", v.Claim)
	}
	o := v1alpha1.NewSlice(m.Template().GetReference().Kind)
	return o, w.Client().Get(ctx, client.ObjectKey{Namespace: v1alpha1.DefaultNamespace, Name: current[0].Name}, o)
}
