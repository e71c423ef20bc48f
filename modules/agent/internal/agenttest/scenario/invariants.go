package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

// Objects reads all partitions and attachments.
func (w *World) Objects() ([]v1alpha1.NVMePartition, []v1alpha1.NVMeVolumeAttachment) {
	w.T.Helper()
	var partitions v1alpha1.NVMePartitionList
	var attachments v1alpha1.NVMeVolumeAttachmentList
	w.Must(w.API.List(w.T.Context(), &partitions))
	w.Must(w.API.List(w.T.Context(), &attachments))
	return partitions.Items, attachments.Items
}

// States reads all subsystems of the target.
func (w *World) States() []nvmeof.State {
	w.T.Helper()
	states, err := w.Node.Target().List(w.T.Context())
	w.Must(err)
	return states
}

// Leaks are what is left of objects that are gone.
func (w *World) Leaks() []string {
	var out []string
	partitions, _ := w.Objects()
	owned, exports := map[string]bool{}, map[string]bool{}
	for i := range partitions {
		owned[drive.ID(&partitions[i])] = true
	}
	for _, s := range w.AllVolumes() {
		owned[string(v1alpha1.OriginalUID(s))] = true
		exports[agenttest.NQN(s)] = true
	}
	var snapshots v1alpha1.SnapshotList
	w.Must(w.API.List(w.T.Context(), &snapshots))
	for _, s := range snapshots.Items {
		owned[s.Status.BackendGUID] = true
	}
	for _, z := range w.Node.Pools.Zvols() {
		if z.UID != "" && !owned[z.UID] {
			out = append(out, "zvol "+z.Dataset)
		}
	}
	out = slices.Concat(out, w.orphanSnapshots(), w.orphanDatasets())
	for _, uuid := range w.Node.VolumeIDs() {
		if !owned[uuid] {
			out = append(out, "partition "+uuid)
		}
	}
	parts, err := w.Node.Partitions(w.Node.Drive.Inventory().Name)
	w.Must(err)
	if w.Node.SPDK == nil && len(parts) != len(w.Node.Drive.Entries()) {
		out = append(out, fmt.Sprintf("the kernel knows %d partitions of %d", len(parts), len(w.Node.Drive.Entries())))
	}
	for _, s := range w.States() {
		if !exports[s.NQN] {
			out = append(out, "subsystem "+s.NQN)
		}
	}
	d := w.Node.Device()
	if there := w.Reload(d); there && len(partitions) == 0 && d.Status.ActiveBackend != "" && d.Status.ActiveBackend != v1alpha1.ActiveBackendNone {
		out = append(out, "activeBackend "+string(d.Status.ActiveBackend)+" of a drive without partitions")
	}
	if w.Node.SPDK != nil && len(partitions) == 0 {
		if driver := w.Node.Sysfs.Driver(d.Spec.PCIAddress); driver != pci.NVMe {
			out = append(out, "a drive without partitions has driver "+driver)
		}
	}
	return out
}

// orphanSnapshots are those that nothing asks for.
func (w *World) orphanSnapshots() []string {
	var all v1alpha1.SnapshotList
	w.Must(w.API.List(w.T.Context(), &all))
	var out []string
	for _, s := range w.Node.Pools.Snapshots() {
		asked := slices.ContainsFunc(all.Items, func(o v1alpha1.Snapshot) bool {
			return strings.HasSuffix(s.Name, "@"+identity.SnapshotID(string(v1alpha1.OriginalUID(&o))))
		})
		if !asked && (!s.Deferred || len(s.Clones) == 0) {
			out = append(out, "snapshot "+s.Name)
		}
	}
	return out
}

// Unfinished is what the objects ask for and the node does not have.
func (w *World) Unfinished() []string {
	var out []string
	say := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	partitions, attachments := w.Objects()
	sizes := w.Node.VolumeSizes()
	for i := range partitions {
		p := &partitions[i]
		s, _ := w.State(p)
		switch size := sizes[drive.ID(p)]; {
		case v1alpha1.OnlySnapshotsRemain(p) && size == 0 && p.Status.SnapshotCapacity > 0:
		case !p.DeletionTimestamp.IsZero():
			say("%s is still being deleted: %s", p.Name, Message(p.Status.Conditions, v1alpha1.ConditionExported))
		case p.Status.State != v1alpha1.PartitionExported || Condition(p.Status.Conditions, v1alpha1.ConditionExported) != "True/Exported":
			say("%s is %s: %s", p.Name, p.Status.State, Message(p.Status.Conditions, v1alpha1.ConditionExported))
		case size != p.Spec.Size || p.Status.AllocatedCapacity != size:
			say("%s asks for %d bytes, has %d, and status says %d", p.Name, p.Spec.Size, size, p.Status.AllocatedCapacity)
		case len(s.Namespaces) != 1 || !s.Namespaces[0].Enabled || s.Namespaces[0].UUID.String() != identity.NamespaceUUID(string(v1alpha1.OriginalUID(p))) || s.AllowAnyHost:
			say("%s is exported as %+v", p.Name, s)
		default:
			if want, _ := export.Hosts(p, ofVolume(p, attachments)); !slices.Equal(want, s.AllowedHosts) {
				say("%s admits %v, want %v", p.Name, s.AllowedHosts, want)
			}
		}
	}
	for _, v := range w.Volumes() {
		s, _ := w.State(v)
		var size int64
		for _, z := range w.Node.Pools.Zvols() {
			if z.GUID == v.Status.DatasetGUID {
				size = z.SizeBytes
			}
		}
		switch {
		case v.Status.State == v1alpha1.VolumeDestroyed:
		case !v.DeletionTimestamp.IsZero():
			say("%s is still being deleted: %s", v.Name, Message(v.Status.Conditions, v1alpha1.ConditionExported))
		case v.Status.State != v1alpha1.VolumeReadyToPublish || Condition(v.Status.Conditions, v1alpha1.ConditionExported) != "True/Exported":
			say("%s is %s: %s", v.Name, v.Status.State, Message(v.Status.Conditions, v1alpha1.ConditionExported))
		case v.Spec.Type == v1alpha1.VolumeFilesystem:
			out = append(out, w.unfinishedDataset(v, ofVolume(v, attachments))...)
		case size != v.Spec.Capacity && !v.IsImported() || v.Status.ActualCapacity != size:
			say("%s asks for %d bytes, has %d, and status says %d", v.Name, v.Spec.Capacity, size, v.Status.ActualCapacity)
		case len(s.Namespaces) != 1 || !s.Namespaces[0].Enabled || s.Namespaces[0].UUID.String() != v.Status.DeviceGUID || s.AllowAnyHost:
			say("%s is exported as %+v", v.Name, s)
		case !w.Contained(v):
			say("%s is accounted with generation %d, which no sample has reached", v.Name, v.Status.AccountedGeneration)
		default:
			if want, _ := export.Hosts(v, ofVolume(v, attachments)); !slices.Equal(want, s.AllowedHosts) {
				say("%s admits %v, want %v", v.Name, s.AllowedHosts, want)
			}
		}
	}
	var snapshots v1alpha1.SnapshotList
	w.Must(w.API.List(w.T.Context(), &snapshots))
	for _, s := range snapshots.Items {
		if !s.Status.ReadyToUse || Condition(s.Status.Conditions, v1alpha1.ConditionReadyToUse) != "True/SnapshotTaken" {
			say("snapshot %s: %s", s.Name, Message(s.Status.Conditions, v1alpha1.ConditionReadyToUse))
		}
	}
	for _, a := range attachments {
		if got := Condition(a.Status.Conditions, v1alpha1.ConditionAccessReady); got != "True/Granted" {
			say("attachment %s to %s is %s", a.Name, a.Spec.NodeID, got)
		}
	}
	return out
}

// Volumes reads all Volumes.
func (w *World) Volumes() []*v1alpha1.Volume {
	w.T.Helper()
	var all v1alpha1.VolumeList
	w.Must(w.API.List(w.T.Context(), &all))
	var out []*v1alpha1.Volume
	for i := range all.Items {
		out = append(out, &all.Items[i])
	}
	return out
}

// AllVolumes reads all partitions and Volumes.
func (w *World) AllVolumes() []v1alpha1.Slice {
	w.T.Helper()
	out, err := objects.Volumes(w.T.Context(), w.API)
	w.Must(err)
	return out
}

// Contained reports whether the published sample of its pool contains the volume.
func (w *World) Contained(v *v1alpha1.Volume) bool {
	w.T.Helper()
	n := w.Node.StorageNode()
	w.Reload(n)
	return v.Status.AccountedGeneration > 0 && slices.ContainsFunc(n.Status.Pools, func(p v1alpha1.PoolStatus) bool {
		return p.GUID == v.Spec.PoolGUID && p.SampleGeneration >= v.Status.AccountedGeneration
	})
}

func ofVolume(p v1alpha1.Slice, all []v1alpha1.NVMeVolumeAttachment) []v1alpha1.NVMeVolumeAttachment {
	return slices.DeleteFunc(slices.Clone(all), func(a v1alpha1.NVMeVolumeAttachment) bool { return !objects.Refers(&a, p) })
}
