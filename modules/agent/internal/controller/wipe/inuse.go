package wipe

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/naming"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// checkNoVolume refuses a drive with the layout that a volume of any node refers to, whatever the drive is called now.
func (r *Reconciler) checkNoVolume(ctx context.Context, d inventory.Drive) error {
	layout, err := r.Layout(d)
	if err != nil || layout.Empty || layout == (naming.Layout{}) {
		return err
	}
	var all v1alpha1.NVMePartitionList
	if err := r.Live.List(ctx, &all, client.InNamespace(r.Namespace)); err != nil {
		return fmt.Errorf("list the volumes: %w", err)
	}
	for _, p := range all.Items {
		if serial := p.Spec.ParentDeviceSerialNumber; layout.BelongsTo(serial) {
			return fmt.Errorf("the drive has DISTORT's layout for serial number %q, and NVMePartition %s of node %s refers to that", serial, p.Name, p.Spec.NodeName)
		}
	}
	return nil
}

// checkNoExport refuses a drive that the kernel's target serves, for DISTORT or for anybody else. The target does not
// open devices exclusively, so nothing else shows that.
func (w Wiper) checkNoExport(ctx context.Context, d inventory.Drive, parts []inventory.Partition) error {
	exports, err := w.Target.List(ctx)
	if err != nil {
		return fmt.Errorf("list the exports: %w", err)
	}
	for _, state := range exports {
		for _, ns := range state.Namespaces {
			// A namespace may also be a file, or have no device yet.
			dev, err := w.Blocks.Number(ns.DevicePath)
			if err == nil && (dev == d.Dev || slices.ContainsFunc(parts, func(p inventory.Partition) bool { return p.Dev == dev })) {
				return fmt.Errorf("%s is exported as %s", ns.DevicePath, state.NQN)
			}
		}
	}
	return nil
}
