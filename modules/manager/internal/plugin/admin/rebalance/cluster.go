// Package rebalance plans the migrations that even out how full drives and pools are, and requests them a few
// at a time. It asks the scheduler of distort-manager where a volume may go, and has no placement rule of its own.
package rebalance

import (
	"context"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/heartbeat"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
)

// Cluster is where the command works.
type Cluster struct {
	Client client.Client
	// Namespace is DISTORT's.
	Namespace string
	Now       func() time.Time
	Network   network.Settings
}

// view is the cluster as it was read once, and as it would be after some moves.
type view struct {
	*admin.State
	network network.Settings
	now     time.Time
	preview ledger.Preview
	// stores are those of the preview; see refresh.
	stores []ledger.Store

	// mirrors are by name, stored by name too, and plugins by node.
	mirrors map[string]*v1alpha1.VolumeMirror
	stored  map[string]v1alpha1.Slice
	plugins map[string]*storagev1.CSINode
	// moved has the locations of the replicas that the preview has moved, by name.
	moved map[string]model.Location
	// snapshotted are the UIDs of the replicas that have snapshots.
	snapshotted map[types.UID]bool
}

func (c Cluster) read(ctx context.Context) (*view, error) {
	state, err := admin.Read(ctx, c.Client)
	if err != nil {
		return nil, err
	}
	var leases coordinationv1.LeaseList
	if err := c.Client.List(ctx, &leases, client.InNamespace(c.Namespace)); err != nil {
		return nil, fmt.Errorf("list the Leases of the agents: %w", err)
	}
	var plugins storagev1.CSINodeList
	if err := c.Client.List(ctx, &plugins); err != nil {
		return nil, fmt.Errorf("list CSINodes: %w", err)
	}
	v := &view{
		State: state, network: c.Network, now: c.Now(), mirrors: map[string]*v1alpha1.VolumeMirror{}, stored: map[string]v1alpha1.Slice{},
		plugins: map[string]*storagev1.CSINode{}, moved: map[string]model.Location{}, snapshotted: map[types.UID]bool{},
	}
	// Heartbeats must not expire while a large plan is made.
	clock := func() time.Time { return v.now }
	v.preview = ledger.NewPreview(
		ledger.Options{Clock: clock, Heartbeats: heartbeat.NewTracker(clock), DefaultDomain: c.Network.Reaching(nil)[0]},
		ledger.Objects{Devices: state.Devices, Claims: state.Claims, Targets: state.Targets, Owners: state.Owners, Leases: leases.Items, Volumes: state.Volumes},
	)
	for i := range state.Mirrors {
		v.mirrors[state.Mirrors[i].Name] = &state.Mirrors[i]
	}
	for _, s := range state.Volumes {
		v.stored[s.GetName()] = s
	}
	for i := range plugins.Items {
		v.plugins[plugins.Items[i].Name] = &plugins.Items[i]
	}
	for i := range state.Snapshots {
		v.snapshotted[state.Snapshots[i].Spec.Source.UID] = true
	}
	v.refresh()
	return v, nil
}

// refresh reads the stores after a change of the preview.
func (v *view) refresh() { v.stores = v.preview.Stores() }

// store finds the first drive or pool that is wanted.
func (v *view) store(wanted func(model.Location) bool) (ledger.Store, bool) {
	i := slices.IndexFunc(v.stores, func(s ledger.Store) bool { return wanted(s.Location) })
	if i < 0 {
		return ledger.Store{}, false
	}
	return v.stores[i], true
}

func (v *view) storeAt(at model.Location) (ledger.Store, bool) {
	return v.store(func(l model.Location) bool { return l == at })
}

// location is where a replica is in the preview.
func (v *view) location(s v1alpha1.Slice) model.Location {
	if at, moved := v.moved[s.GetName()]; moved {
		return at
	}
	return model.StorageOf(s).Location
}

// mirrorOf returns the mirror of a volume or replica, or nil.
func (v *view) mirrorOf(s v1alpha1.Slice) *v1alpha1.VolumeMirror {
	if m := v.mirrors[model.HandleOf(s).Name]; m != nil && m.VolumeHandle() == model.HandleOf(s) {
		return m
	}
	return nil
}

// finishMigrations takes the migrations and deletions that have begun for done, so that none is planned twice.
func (v *view) finishMigrations() {
	for _, s := range v.Volumes {
		if v.leaves(s) && !v.snapshotted[v1alpha1.OriginalUID(s)] {
			v.preview.Release(s)
		}
	}
	v.refresh()
	for i := range v.Mirrors {
		wish := v.Mirrors[i].Spec.Migration
		if wish == nil || v.stored[wish.Replica] == nil || v.leaves(v.stored[wish.Replica]) {
			continue
		}
		if to, known := v.store(func(l model.Location) bool { return l.ID() == wish.To }); known {
			if trial, err := v.try(v.stored[wish.Replica]); err == nil && trial.Kind == to.Kind() {
				v.move(v.stored[wish.Replica], trial, to.Location)
			}
		}
	}
}

// leaves reports whether a replica is being deleted, or has a replacement that is placed.
func (v *view) leaves(s v1alpha1.Slice) bool {
	m := v.mirrorOf(s)
	return v1alpha1.Deleting(s) || m != nil && slices.ContainsFunc(m.Status.Replicas, func(r v1alpha1.Replica) bool {
		if r.State == v1alpha1.ReplicaRemoving {
			return r.Name == s.GetName()
		}
		next := v.stored[r.Name]
		return r.Replaces == s.GetName() && next != nil && next.GetTargetNode() != ""
	})
}

func (v *view) move(s v1alpha1.Slice, trial *ledger.Trial, to model.Location) {
	trial.Move(to)
	v.moved[s.GetName()] = to
	v.refresh()
}
