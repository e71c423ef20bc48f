package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs/zfstest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ClientAddresses are those of the nodes that mount.
var ClientAddresses = []string{"10.0.0.11", "fd77::12"}

// OverNFS turns a Volume into a shared dataset.
func OverNFS(v *v1alpha1.Volume) *v1alpha1.Volume {
	v.Spec.Type, v.Spec.Transport, v.Spec.FSType = v1alpha1.VolumeFilesystem, v1alpha1.ProtocolNFS, ""
	v.Spec.AccessMode, v.Spec.NFSExport = v1alpha1.ReadWriteMany, &v1alpha1.NFSExport{CIDRs: []string{"10.0.0.0/24", "fd77::/64"}}
	return v
}

// DatasetOf has the name and UID of ZvolOf, so that what is done to one is done to the other.
func DatasetOf(w *World) *v1alpha1.Volume { return OverNFS(ZvolOf(w)) }

// Mounter attaches the dataset to the n-th node.
func Mounter(w *World, n int) *v1alpha1.NVMeVolumeAttachment {
	a := w.Node.Attachment(DatasetOf(w), fmt.Sprint("consumer-", n))
	a.Spec.ClientAddresses = []string{ClientAddresses[n]}
	return a
}

// Open opens a file of the dataset on the n-th node.
func (w *World) Open(n int) (write func() error) {
	w.T.Helper()
	write, err := w.Node.NFS.Open(ClientAddresses[n], identity.ExportPath(string(DatasetOf(w).UID)))
	w.Must(err)
	return write
}

// orphanDatasets are filesystems, directories and exports that nothing asks for.
func (w *World) orphanDatasets() []string {
	all := w.Node.NFS.Dump()
	for _, f := range w.Node.Pools.Filesystems() {
		all = append(all, f.Dataset)
	}
	for _, v := range w.Volumes() {
		all = slices.DeleteFunc(all, func(line string) bool {
			return strings.Contains(line, identity.ExternalID(string(v1alpha1.OriginalUID(v))))
		})
	}
	return all
}

func (w *World) unfinishedDataset(v *v1alpha1.Volume, attachments []v1alpha1.NVMeVolumeAttachment) []string {
	var out []string
	want := zfstest.Filesystem{Dataset: v.Status.DatasetPath, UID: string(v1alpha1.OriginalUID(v)), GUID: v.Status.DatasetGUID, QuotaBytes: v.Spec.Capacity, ReservedBytes: v.Spec.Capacity}
	if v.Spec.Thin {
		want.ReservedBytes = 0
	}
	if all := w.Node.Pools.Filesystems(); !slices.Contains(all, want) || v.Status.ActualCapacity != v.Spec.Capacity || !w.Contained(v) {
		out = append(out, fmt.Sprintf("the pool has %+v, want %+v; status %+v", all, want, v.Status))
	}
	if mode := w.Node.NFS.Mode(v.Status.DatasetPath); v.IsZeroed() != (mode == 0o777) {
		out = append(out, fmt.Sprintf("the root of %s was given mode %o", v.Name, mode))
	}
	for _, a := range attachments {
		if _, err := w.Node.NFS.Open(a.Spec.ClientAddresses[0], v.Status.ExportPath); err != nil {
			out = append(out, fmt.Sprintf("%s cannot open a file of %s: %v", a.Spec.NodeID, v.Name, err))
		}
	}
	return out
}

// WithPool is a node with its pool, and without volumes.
func WithPool(w *World) {
	w.Node.Pools.Import("tank", agenttest.PoolGUID, DriveSize)
	w.Create(&corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: NodeName},
		Status:     corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
	})
	w.Create(w.Node.StorageNode())
}

// ZvolOf is the world's first Volume.
func ZvolOf(w *World) *v1alpha1.Volume { return w.Node.Volume("zvol-1", VolumeSize) }

// WithZvol creates the pool and ZvolOf.
func WithZvol(w *World) {
	WithPool(w)
	w.Create(ZvolOf(w))
}

// WithFormattedZvol has a volume that a node has formatted.
func WithFormattedZvol(w *World) {
	WithZvol(w)
	SetStatus(w, ZvolOf(w), func(v *v1alpha1.Volume) { v.Status.Filesystem = agenttest.Formatted(v) })
}

// WithSnapshot has a formatted volume and a snapshot of it.
func WithSnapshot(w *World) {
	WithFormattedZvol(w)
	if err := w.Boot().Settle(); err != nil {
		w.T.Fatal(err)
	}
	w.Create(SnapshotOf(w, ZvolOf(w)))
	if err := w.Boot().Settle(); err != nil {
		w.T.Fatal(err)
	}
}

// Family is a formatted volume, a snapshot of it, what was restored from that, and a
// copy of the volume, by the name that tests use.
func Family(w *World) map[string]client.Object {
	return map[string]client.Object{"source": ZvolOf(w), "snapshot": SnapshotOf(w, ZvolOf(w)), "restored": Restored(w), "copied": Copied(w)}
}

// FamilyGone checks that nothing of a family is left.
func FamilyGone(w *World) []string {
	out := ZvolsLeft(w)
	for name, o := range Family(w) {
		if w.Reload(o) {
			out = append(out, "the "+name)
		}
	}
	for _, s := range w.Node.Pools.Snapshots() {
		out = append(out, "snapshot "+s.Name)
	}
	return out
}

// SnapshotOf is the Snapshot of a Volume.
func SnapshotOf(w *World, v *v1alpha1.Volume) *v1alpha1.Snapshot {
	return w.Node.Snapshot("snapshot-1", v)
}

// Restored is a volume that is made of the snapshot, and is larger.
func Restored(w *World) *v1alpha1.Volume {
	s := SnapshotOf(w, ZvolOf(w))
	v := w.Node.Volume("restored", Larger)
	v.Spec.SourceSnapshot = &v1alpha1.SnapshotReference{Name: s.Name, UID: s.UID}
	return v
}

// Copied is a volume that is a copy of the first one.
func Copied(w *World) *v1alpha1.Volume {
	v := w.Node.Volume("copied", VolumeSize)
	source := ZvolOf(w).GetReference()
	v.Spec.SourceVolume = &source
	return v
}

// GrowZvol asks for more, as distort-csi does.
func GrowZvol(w *World, size int64) {
	v := ZvolOf(w)
	w.Reload(v)
	before := v.DeepCopy()
	v.Spec.Capacity, v.Generation = size, v.Generation+1
	w.Must(w.API.Patch(w.T.Context(), v, client.MergeFrom(before)))
}

// CompressZvol asks for another compression, as distort-csi does.
func CompressZvol(w *World, compression string) {
	v := ZvolOf(w)
	w.Reload(v)
	before := v.DeepCopy()
	v.Spec.Compression, v.Generation = compression, v.Generation+1
	w.Must(w.API.Patch(w.T.Context(), v, client.MergeFrom(before)))
}

// Compressed checks that zvol and status have the compression.
func Compressed(want string) func(*World) []string {
	return func(w *World) []string {
		v := ZvolOf(w)
		w.Reload(v)
		got := []string{w.Property("compression", v), v.Status.Compression, Condition(v.Status.Conditions, v1alpha1.ConditionModified)}
		if want := []string{want, want, "True/Modified"}; !slices.Equal(want, got) {
			return []string{fmt.Sprintf("zvol, status and Modified are %q, want %q", got, want)}
		}
		return nil
	}
}

// Property is one of the volume's zvol, as ZFS prints it.
func (w *World) Property(name string, v *v1alpha1.Volume) string {
	w.T.Helper()
	r, err := w.Node.Pools.Runner().Run(w.T.Context(), command.New("zfs", "get", "-Hp", "-o", "value", name, "tank/distort/block/"+identity.ExternalID(string(v.UID))))
	w.Must(err)
	return strings.TrimSpace(string(r.Stdout))
}

// ZvolGone checks that ZvolOf left nothing.
func ZvolGone(w *World) []string {
	var out []string
	if v := ZvolOf(w); w.Reload(v) {
		out = append(out, "the object is still there: "+Message(v.Status.Conditions, v1alpha1.ConditionExported))
	}
	return append(out, ZvolsLeft(w)...)
}

// ZvolsLeft lists all zvols and subsystems.
func ZvolsLeft(w *World) []string {
	var out []string
	for _, z := range w.Node.Pools.Zvols() {
		out = append(out, "zvol "+z.Dataset)
	}
	for _, nqn := range w.Node.Exports(w.T) {
		out = append(out, "subsystem "+nqn)
	}
	return out
}

// WithLegacy is a pool with a zvol and a filesystem that somebody else made.
func WithLegacy(w *World) {
	WithPool(w)
	w.RunZFS("create", "-V", "48M", "tank/disk")
	w.RunZFS("create", "-o", "refquota=48M", "tank/home")
}

// Imported is a Volume as distort-manager makes it of a VolumeImport.
func Imported(w *World, dataset string) *v1alpha1.Volume {
	v := w.Node.Volume("imported", 0)
	v.Spec.Provenance, v.Spec.DeletionPolicy = v1alpha1.ProvenanceImported, v1alpha1.DeletionRetain
	v.Spec.Adopts = &v1alpha1.Adoption{Dataset: v1alpha1.DatasetName(dataset), ImportName: "legacy"}
	return v
}

// Encryption keys, which must never show in a log or a status.
const (
	RightKey = "canary-0123456789-0123456789-key"
	OtherKey = "canary-9876543210-9876543210-key"
)

// Secret holds an encryption key.
func Secret(name, key string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: agenttest.Namespace, Name: name}, Data: map[string][]byte{"key": []byte(key)}}
}

// Encrypted makes the Volume name a Secret, unless the name is empty.
func Encrypted(v *v1alpha1.Volume, secret string) *v1alpha1.Volume {
	if secret != "" {
		v.Spec.Encryption = &v1alpha1.Encryption{SecretName: secret}
	}
	return v
}

// ZvolExported is a world with one exported Volume.
func ZvolExported(t *testing.T, change ...func(*v1alpha1.Volume)) (*World, *Agent, *v1alpha1.Volume) {
	t.Helper()
	w := NewWorld(t)
	WithPool(w)
	v := ZvolOf(w)
	for _, c := range change {
		c(v)
	}
	w.Create(v)
	a := w.Boot()
	a.MustSettle()
	w.Reload(v)
	return w, a, v
}

// StorageNode reads the node's StorageNode.
func (w *World) StorageNode() *v1alpha1.StorageNode {
	w.T.Helper()
	n := w.Node.StorageNode()
	w.Reload(n)
	return n
}

// RunZFS runs a program on the node as somebody else would.
func (w *World) RunZFS(args ...string) {
	w.T.Helper()
	_, err := w.Node.Pools.Runner().Run(w.T.Context(), command.New("zfs", args...))
	w.Must(err)
}

// Changing are the programs among the calls since from that change a pool.
func (w *World) Changing(from int) []string {
	var out []string
	for _, c := range w.Node.Pools.Runner().Calls()[from:] {
		if c.Name == "zfs" && c.Args[0] != "get" && c.Args[0] != "version" {
			out = append(out, c.String())
		}
	}
	return out
}

// Calls counts the ZFS programs that were started.
func (w *World) Calls() int { return len(w.Node.Pools.Runner().Calls()) }

// Ready is the condition of a Snapshot, and what it says.
func (w *World) Ready(s *v1alpha1.Snapshot) (got, says string) {
	w.T.Helper()
	w.Reload(s)
	return Condition(s.Status.Conditions, v1alpha1.ConditionReadyToUse), Message(s.Status.Conditions, v1alpha1.ConditionReadyToUse)
}

// MustSay reloads the Volume, and checks a condition's "Status/Reason" and a part of its message.
func (w *World) MustSay(v *v1alpha1.Volume, kind, want, part string) {
	w.T.Helper()
	w.Reload(v)
	if got, says := Condition(v.Status.Conditions, kind), Message(v.Status.Conditions, kind); got != want || !strings.Contains(says, part) {
		w.T.Errorf("%s of %s is %s: %s; want %s with %q", kind, v.Name, got, says, want, part)
	}
}
