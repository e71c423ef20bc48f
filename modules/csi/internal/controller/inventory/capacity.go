package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Capacity is where volumes can still be placed, in bytes.
type Capacity struct {
	// Total of all drives or pools.
	Total int64
	// Largest volume that one of them can hold.
	Largest int64
}

// Capacity counts the drives or pools that a volume could be placed on. It changes
// nothing of what it reads, and copies nothing.
func (i *Inventory) Capacity(ctx context.Context, want request.Capacity) (Capacity, error) {
	now, later, err := i.nowAndLater(ctx, want)
	atOnce, whole := replicated(now, max(1, want.MinCurrent)), replicated(later, max(1, want.Replicas))
	return Capacity{Total: min(atOnce.Total, whole.Total), Largest: min(atOnce.Largest, whole.Largest)}, err
}

// byFailureDomain is the capacity of each. With returned, nodes that are down count as they last reported themselves.
func (i *Inventory) byFailureDomain(ctx context.Context, want request.Capacity, returned bool) (map[string]*Capacity, error) {
	nodes, err := i.storageNodes(ctx)
	if err != nil {
		return nil, err
	}
	declared, err := i.declared(ctx)
	if err != nil {
		return nil, err
	}
	domains := map[string]*Capacity{}
	for _, n := range nodes {
		if returned {
			n = n.asReturned()
		}
		node, owner := n.reported, n.owner
		reached := want.Domain == "" || slices.Contains(eligibility.DomainsOf(owner, i.defaultDomain), want.Domain)
		if !reached || eligibility.Transport(eligibility.Transports(node, owner), want.Transport) != "" ||
			want.Selection.Node(node.Spec.NodeLabels) != "" {
			continue
		}
		failureDomain := node.Name
		if want.FailureDomain != "" {
			failureDomain = node.Spec.NodeLabels[want.FailureDomain]
		}
		sum := cmp.Or(domains[failureDomain], &Capacity{})
		domains[failureDomain] = sum
		if want.Kind == v1alpha1.KindVolume {
			if owner != nil && eligibility.PoolNode(node, owner) == "" {
				countPools(owner, want, declared, sum)
			}
			continue
		}
		if eligibility.Node(node, owner) != "" || eligibility.Backend(eligibility.Backends(node), want.Backend) != "" ||
			eligibility.VolumeManager(node.Spec.VolumeManagers, want.VolumeManager) != "" {
			continue
		}
		if err := i.count(ctx, node.Name, want, sum); err != nil {
			return nil, err
		}
	}
	return domains, nil
}

// declared counts the StorageNodes that declare each pool: one that several call
// their own serves nobody.
func (i *Inventory) declared(ctx context.Context) (map[v1alpha1.PoolGUID]int, error) {
	var owners v1alpha1.StorageNodeList
	if err := i.cached.List(ctx, &owners, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list StorageNodes: %w", err)
	}
	times := map[v1alpha1.PoolGUID]int{}
	for n := range owners.Items {
		for _, guid := range owners.Items[n].Spec.AuthoritativePoolGUIDs {
			times[guid]++
		}
	}
	return times, nil
}

// count adds the drives of a node.
func (i *Inventory) count(ctx context.Context, node string, want request.Capacity, sum *Capacity) error {
	b := backend.For(want.Kind, want.Backend, want.VolumeManager)
	var drives v1alpha1.NVMeDeviceList
	if err := i.cached.List(ctx, &drives, client.MatchingFields{indexNode: node}, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list NVMeDevices of node %s: %w", node, err)
	}
	for d := range drives.Items {
		drive := &drives.Items[d]
		if drive.Status.ClaimRef == nil || drive.Status.FreeCapacity == nil {
			continue
		}
		refusal, err := i.refusal(ctx, drive, want.Selection, &b)
		if err != nil {
			return err
		}
		if refusal != "" {
			continue
		}
		load, err := i.load(ctx, drive)
		if err != nil {
			return err
		}
		left := eligibility.RoomOf(drive, load)
		total, largest := left.ForBackend(&b)
		if known := *drive.Status.FreeCapacity / capacity.Unit * capacity.Unit; *drive.Status.FreeCapacity < left.Free {
			// distort-manager knows of more that is there.
			total, largest = min(total, known), min(largest, known)
		}
		sum.Total += total
		sum.Largest = max(sum.Largest, largest)
	}
	return nil
}

// refusal is why no volume of the selection and backend is placed on a drive that has a claim.
func (i *Inventory) refusal(ctx context.Context, drive *v1alpha1.NVMeDevice, selection eligibility.Selection, b *backend.Backend) (eligibility.Reason, error) {
	ref := drive.Status.ClaimRef
	claim := &v1alpha1.NVMeDeviceClaim{}
	found, err := i.get(ctx, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, claim)
	if err != nil {
		return "", err
	}
	if !found {
		claim = nil
	}
	unique, err := i.unique(ctx, drive.Spec.SerialNumber)
	if reason := eligibility.Drive(drive, claim, !unique); reason != "" || err != nil {
		return reason, err
	}
	return selection.Drive(drive, claim, b), nil
}

// load sums up the partitions that are placed on a drive and those that it is
// reserved for.
func (i *Inventory) load(ctx context.Context, drive *v1alpha1.NVMeDevice) (eligibility.Load, error) {
	var partitions v1alpha1.NVMePartitionList
	key := driveKey(drive.Spec.NodeName, drive.Spec.SerialNumber)
	if err := i.cached.List(ctx, &partitions, client.MatchingFields{indexDrive: key}, client.UnsafeDisableDeepCopy); err != nil {
		return eligibility.Load{}, fmt.Errorf("list NVMePartitions of drive %s: %w", key, err)
	}
	load := eligibility.LoadOf(drive)
	placed := map[types.UID]bool{}
	for p := range partitions.Items {
		load.Add(eligibility.ShareOf(&partitions.Items[p]))
		placed[partitions.Items[p].UID] = true
	}
	for r := range drive.Status.Reservations {
		if reservation := &drive.Status.Reservations[r]; !placed[reservation.UID] {
			load.Add(eligibility.ReservedShare(reservation))
		}
	}
	return load, nil
}

// unique reports whether only one drive with this serial number is there.
func (i *Inventory) unique(ctx context.Context, serial string) (bool, error) {
	var drives v1alpha1.NVMeDeviceList
	if err := i.cached.List(ctx, &drives, client.MatchingFields{indexSerial: serial}, client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("list NVMeDevices with serial number %q: %w", serial, err)
	}
	there := 0
	for d := range drives.Items {
		if !eligibility.Absent(&drives.Items[d]) {
			there++
		}
	}
	return there <= 1, nil
}
