package v1alpha1

import (
	"regexp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
)

// Annotations that let objects work after a restore from a backup, which drops UID and status.
const (
	// HandleAnnotation lets an object that was restored from a backup find its data under a new UID. It counts only if it
	// has the object's kind, namespace and name, so a copy under another name never stands for the same data.
	//
	//   - Annotation on: NVMePartition, Volume, VolumeMirror, Snapshot, VolumeImport
	//   - Set by: distort-manager or `kubectl distort recover`
	//   - Value: the object's handle, which ends with the UID that the object had first. A VolumeImport has the handle of
	//     its Volume.
	HandleAnnotation = "storage.distort.io/handle"
	// FilesystemAnnotation saves which filesystem the snapshot has, because a restore from a backup drops the status.
	//
	//   - Annotation on: Snapshot
	//   - Set by: distort-manager or `kubectl distort recover`
	//   - Value: `ext4:UUID`, `xfs:UUID` or `none`
	FilesystemAnnotation = "storage.distort.io/filesystem"
	// VolumeUIDAnnotation marks an attachment or snapshot that was created after its volume was restored from a backup. An
	// attachment of a restored volume admits no node unless the value matches.
	//
	//   - Annotation on: NVMeVolumeAttachment or Snapshot of a restored volume
	//   - Set by: distort-csi or distort-manager
	//   - Value: the UID that the volume's object had when the attachment or snapshot was created
	//
	// See Predates.
	VolumeUIDAnnotation = "storage.distort.io/volume-uid"
	// RequestedByAnnotation names the PersistentVolumeClaim or VolumeSnapshot that the object was created for. Events,
	// `kubectl distort` and the label on the drive or pool use that name. When a volume is bound to another claim,
	// distort-manager changes the value.
	//
	//   - Annotation on: NVMePartition, Volume, VolumeMirror, Snapshot
	//   - Set by: distort-csi, distort-manager or `kubectl distort`
	//   - Value: `NAMESPACE/NAME`
	RequestedByAnnotation = "storage.distort.io/requested-by"
	// RecoveredAnnotation tells distort-agent which orphan on the drive or pool has the object's data. It counts only
	// together with a valid annotation `handle`.
	//
	//   - Annotation on: NVMePartition, Volume, Snapshot
	//   - Set by: `kubectl distort recover`
	//   - Value: the orphan's name and ID, as `NAME/ID`
	RecoveredAnnotation = "storage.distort.io/recovered"
	// BoundAnnotation records that a claim has been bound to a restored volume. Until then distort-csi refuses to delete
	// the volume of a restored PersistentVolume, unless the deletion is confirmed.
	//
	//   - Annotation on: NVMePartition, Volume or VolumeMirror that was restored from a backup
	//   - Set by: distort-manager
	//   - Value: the object's UID
	BoundAnnotation = "storage.distort.io/bound"
	// BindingAnnotation has what distort-agent adds to the volume's label on the drive or pool, so that `kubectl distort
	// recover` can recreate the PersistentVolume and its claim. It is absent while the volume's first label says all of
	// that.
	//
	//   - Annotation on: NVMePartition, Volume, VolumeMirror
	//   - Set by: distort-manager or `kubectl distort recover`
	//   - Value: JSON with the claim, mount options, limits and other settings of the volume
	//
	// The JSON is that of medium.Binding.
	BindingAnnotation = "storage.distort.io/binding"
)

// Annotations that keep a stale replica from being read after etcd was restored from an older snapshot.
// Each is a time in RFC 3339; see TimeIn.
const (
	// AheadSinceAnnotation records the last time at which this replica was current while another one became stale. The
	// storage node remembers the latest value, and so notices when etcd was restored from an older snapshot.
	//
	//   - Annotation on: NVMePartition or Volume that is a replica
	//   - Set by: distort-manager
	//   - Value: a time in RFC 3339
	AheadSinceAnnotation = "storage.distort.io/ahead-since"
	// RolledBackAnnotation reports that the storage node remembers a later `ahead-since` than the object has shown, so the
	// objects are older than the data. No replica of the volume is trusted until an administrator chooses one with `kubectl
	// distort use-replica`.
	//
	//   - Annotation on: NVMePartition or Volume that is a replica
	//   - Set by: distort-agent
	//   - Value: the time that the node remembers, in RFC 3339
	RolledBackAnnotation = "storage.distort.io/rolled-back"
	// ChosenAnnotation records when an administrator last chose the volume's current replica. An annotation `rolled-back`
	// with this time or an earlier one is ignored.
	//
	//   - Annotation on: VolumeMirror
	//   - Set by: `kubectl distort use-replica`
	//   - Value: a time in RFC 3339
	ChosenAnnotation = "storage.distort.io/replica-chosen"
)

// TimeIn reads an annotation that is a time. It returns the zero time without one.
func TimeIn(o metav1.Object, annotation string) time.Time {
	t, _ := time.Parse(time.RFC3339, o.GetAnnotations()[annotation])
	return t
}

// SetTimeIn writes such an annotation.
func SetTimeIn(o metav1.Object, annotation string, t time.Time) {
	annotate(o, annotation, t.UTC().Format(time.RFC3339))
}

// AnyFilesystemUUID in a format record stands for a UUID that is not known any more.
const AnyFilesystemUUID = "00000000-0000-0000-0000-000000000000"

// OriginalUID is the UID that a volume's or snapshot's object had before any restore. Its handle,
// references to it and all its names outside Kubernetes derive from that.
func OriginalUID(o metav1.Object) types.UID {
	text := o.GetAnnotations()[HandleAnnotation]
	if text == "" || o.GetUID() != "" && strings.HasSuffix(text, string(o.GetUID())) {
		return o.GetUID()
	}
	if h, err := handle.Parse(text); err == nil && h == handleWith(o, h.UID) {
		return types.UID(h.UID)
	}
	return o.GetUID()
}

// Restored reports whether the object was created again from a backup. Its data is then looked
// for, and is never created or formatted.
func Restored(o metav1.Object) bool { return OriginalUID(o) != o.GetUID() }

// AwaitsClaim reports whether the volume was restored, and no claim has been bound to it since.
func AwaitsClaim(s Slice) bool {
	_, replica := ReplicaOf(s)
	return Restored(s) && !replica && s.GetAnnotations()[BoundAnnotation] != string(s.GetUID())
}

// HandleOf is the CSI handle of an NVMePartition, Volume, VolumeMirror or Snapshot.
func HandleOf(o metav1.Object) handle.Handle { return handleWith(o, string(OriginalUID(o))) }

func handleWith(o metav1.Object, uid string) handle.Handle {
	h := handle.Handle{Namespace: o.GetNamespace(), Name: o.GetName(), UID: uid}
	switch o.(type) {
	case *NVMePartition:
		h.Kind = handle.NVMePartition
	case *Volume:
		h.Kind = handle.Volume
	case *VolumeMirror:
		h.Kind = handle.VolumeMirror
	case *Snapshot:
		h.Kind = handle.Snapshot
	}
	return h
}

// HasHandle reports whether the object's HandleAnnotation is its own.
func HasHandle(o metav1.Object) bool {
	return o.GetAnnotations()[HandleAnnotation] == HandleOf(o).String()
}

// SetHandle sets the object's HandleAnnotation.
func SetHandle(o metav1.Object, h handle.Handle) { annotate(o, HandleAnnotation, h.String()) }

// provisionedName is what external-provisioner calls volumes.
var provisionedName = regexp.MustCompile(`^pvc-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// AwaitsHandle reports whether the volume comes from a backup that is older than HandleAnnotation.
// distort-csi never creates a volume that is placed already, and placing raises the generation.
func AwaitsHandle(s Slice) bool {
	return s.GetGeneration() == 1 && s.GetTargetNode() != "" && !s.IsCarved() && !HasHandle(s) && provisionedName.MatchString(s.GetName())
}

// MayHoldData reports whether the volume was created on its drive or pool, by this object or by the
// one that it was restored from.
func MayHoldData(s Slice) bool { return s.IsCarved() || Restored(s) && !s.IsImported() }

// Predates reports whether an attachment or snapshot was created for an earlier object of the volume,
// and so comes from the backup too. Such an attachment admits nobody.
func Predates(o metav1.Object, volume Slice) bool {
	return Restored(volume) && o.GetAnnotations()[VolumeUIDAnnotation] != string(volume.GetUID())
}

// CreateFor marks a new attachment or snapshot of the volume, so that Predates is false.
func CreateFor(o metav1.Object, volume Slice) {
	if Restored(volume) {
		annotate(o, VolumeUIDAnnotation, string(volume.GetUID()))
	}
}

// SaveFilesystem copies the snapshot's format record into its FilesystemAnnotation.
func (s *Snapshot) SaveFilesystem() {
	text := NoFilesystem
	if f := s.Status.Filesystem; f != nil {
		text = string(f.Type) + ":" + f.UUID
	}
	annotate(s, FilesystemAnnotation, text)
}

// SavedFilesystem is the format record that SaveFilesystem has saved; false if it has not.
func (s *Snapshot) SavedFilesystem() (*FilesystemStatus, bool) {
	text := s.Annotations[FilesystemAnnotation]
	name, uuid, _ := strings.Cut(text, ":")
	if t := FilesystemType(name); (t == Ext4 || t == XFS) && len(uuid) == len(AnyFilesystemUUID) {
		return &FilesystemStatus{Type: t, UUID: uuid, FormattedAt: s.CreationTimestamp.DeepCopy()}, true
	}
	return nil, text == NoFilesystem
}

func annotate(o metav1.Object, key, value string) {
	annotations := o.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[key] = value
	o.SetAnnotations(annotations)
}
