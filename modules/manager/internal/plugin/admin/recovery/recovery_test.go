package recovery_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/prune"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/recovery"
)

const (
	namespace = "distort-system"
	size      = 64 << 20
)

var content = schema.GroupVersionKind{Group: "snapshot.storage.k8s.io", Version: "v1", Kind: "VolumeSnapshotContent"}

func uid(name string) types.UID { return types.UID(identity.RecoveredUID("test " + name)) }

// thin is the orphan of a volume with a label.
func thin(name, claim string, created int64) v1alpha1.Orphan {
	l := medium.Label{
		UID: uid(name), Name: name, Created: created, Transport: "rdma", AccessMode: v1alpha1.ReadWriteOncePod, Filesystem: v1alpha1.XFS,
		RequestedBy: types.NamespacedName{Namespace: "shop", Name: claim},
	}
	return v1alpha1.Orphan{Name: identity.ExternalID(string(l.UID)), ID: "id", Backend: "lvm-thin", Size: size, Label: l.String()}
}

func snapshot(name, of string, sourceExists bool) v1alpha1.Orphan {
	l, _ := medium.ParseLabel(thin(name, name, 1).Label, identity.ExternalID(string(uid(name))))
	l.SourceUID, l.SourceName = uid(of), of
	o := v1alpha1.Orphan{Name: identity.SnapshotID(string(l.UID)), ID: "id", Backend: "lvm-thin", Size: size, Label: l.String()}
	if sourceExists {
		o.Source = identity.ExternalID(string(uid(of)))
	}
	return o
}

// old is the orphan of a volume without a label, and the name that it gets.
func old(name, backend, filesystem string) (v1alpha1.Orphan, string) {
	o := v1alpha1.Orphan{Name: identity.ExternalID(string(uid(name))), ID: "id", Backend: backend, Size: size, Filesystem: filesystem}
	return o, "recovered-" + o.Name[12:]
}

func drive(node string, orphans ...v1alpha1.Orphan) *v1alpha1.NVMeDevice {
	return &v1alpha1.NVMeDevice{
		ObjectMeta: metav1.ObjectMeta{Name: node}, Spec: v1alpha1.NVMeDeviceSpec{NodeName: node, SerialNumber: "SN"},
		Status: v1alpha1.NVMeDeviceStatus{ClaimRef: &v1alpha1.ObjectReference{Namespace: namespace, Name: "claim", UID: uid("claim")}, Orphans: orphans},
	}
}

func pool(orphans ...v1alpha1.Orphan) *v1alpha1.StorageNode {
	return &v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "rack"}, Status: v1alpha1.StorageNodeStatus{Orphans: orphans}}
}

// newAPI has an agent that finds every snapshot, and no volume.
func newAPI(t *testing.T, objects ...client.Object) client.Client {
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithInterceptorFuncs(interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			switch o.SetUID(uid("new " + o.GetName())); o := o.(type) {
			case *v1alpha1.Snapshot:
				o.Status.BackendGUID = "id"
			case *v1alpha1.NVMePartition:
				o.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionProvisioned, Reason: v1alpha1.ReasonDataLoss}}
			}
			return c.Create(ctx, o, opts...)
		},
	}).Build()
}

func find(t *testing.T, api client.Client, o recovery.Options) *recovery.Plan {
	t.Helper()
	o.Namespace, o.ClaimNamespace, o.Network.TopologyKey, o.Transport = namespace, "mine", "key", "tcp"
	plan, err := recovery.Find(t.Context(), api, o)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestPlan(t *testing.T) {
	partition, partitionName := old("partition", "gpt", "ext4")
	lvol, lvolName := old("lvol", "lvol", "")
	zvol, zvolName := old("zvol", "zfs", "")
	zvol.UID, zvol.ZFS = uid("zvol"), &v1alpha1.ZFSOrphan{PoolGUID: "1", Type: v1alpha1.VolumeBlock, Encrypted: true}
	dataset, datasetName := old("dataset", "zfs", "")
	dataset.UID, dataset.ZFS = uid("dataset"), &v1alpha1.ZFSOrphan{PoolGUID: "1", Type: v1alpha1.VolumeFilesystem}
	luks := thin("x", "db", 1)
	label, _ := medium.ParseLabel(luks.Label, luks.Name)
	label.Security.Encrypted = true
	luks.Label = label.String()
	unclaimed := drive("a", partition)
	unclaimed.Status.ClaimRef = nil
	owner := func(name, node string, of types.UID) client.Object {
		return &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: of}, Spec: v1alpha1.NVMePartitionSpec{NodeName: node}}
	}
	pv := func(h string) client.Object {
		return &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv"}, Spec: corev1.PersistentVolumeSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, VolumeMode: new(corev1.PersistentVolumeBlock),
			ClaimRef:               &corev1.ObjectReference{Namespace: "shop", Name: "db"},
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: h}},
		}}
	}
	for name, c := range map[string]struct {
		objects []client.Object
		options recovery.Options
		// want begins each item's name, format, claim and refusal.
		want []string
	}{
		"unclaimed drive":          {[]client.Object{unclaimed}, recovery.Options{}, nil},
		"list that is outdated":    {[]client.Object{drive("a", thin("x", "db", 1)), owner("x", "a", uid("x"))}, recovery.Options{}, nil},
		"volume of another node":   {[]client.Object{drive("a", thin("x", "db", 1)), owner("x", "b", uid("x"))}, recovery.Options{}, []string{"x   it is NVMePartition x of node b"}},
		"name that is taken":       {[]client.Object{drive("a", thin("x", "db", 1)), owner("x", "a", uid("y"))}, recovery.Options{}, []string{"x   NVMePartition x stands for other data"}},
		"volume on two nodes":      {[]client.Object{drive("a", thin("x", "db", 1)), drive("b", thin("x", "db", 1))}, recovery.Options{}, []string{"x xfs shop/db ", "x   node a reports it too"}},
		"two volumes of a claim":   {[]client.Object{drive("a", thin("older", "db", 1), thin("younger", "db", 2))}, recovery.Options{}, []string{"younger xfs shop/db ", "older xfs shop/older "}},
		"filesystem that was read": {[]client.Object{drive("a", partition)}, recovery.Options{}, []string{partitionName + " ext4 mine/" + partitionName + " "}},
		"unknown filesystem":       {[]client.Object{drive("a", lvol)}, recovery.Options{}, []string{lvolName + "  mine/" + lvolName + " its filesystem is not known"}},
		"named filesystem":         {[]client.Object{drive("a", lvol)}, recovery.Options{Filesystem: "none"}, []string{lvolName + " raw mine/" + lvolName + " "}},
		"old PersistentVolume":     {[]client.Object{drive("a", partition), pv("partition:" + namespace + ":pvc-1:" + string(uid("partition")))}, recovery.Options{}, []string{"pvc-1 raw shop/db "}},
		"another namespace":        {[]client.Object{drive("a", partition), pv("partition:other:pvc-1:" + string(uid("partition")))}, recovery.Options{}, []string{"pvc-1   the cluster knows it as"}},
		"without a key":            {[]client.Object{pool(zvol)}, recovery.Options{Filesystem: "xfs"}, []string{zvolName + "  mine/" + zvolName + " it is encrypted"}},
		"with a key":               {[]client.Object{pool(zvol)}, recovery.Options{Filesystem: "xfs", EncryptionSecret: "key"}, []string{zvolName + " xfs mine/" + zvolName + " "}},
		"without a passphrase":     {[]client.Object{drive("a", luks)}, recovery.Options{}, []string{"x xfs shop/db it is encrypted with LUKS"}},
		"with a passphrase":        {[]client.Object{drive("a", luks)}, recovery.Options{PassphraseSecret: &corev1.SecretReference{Namespace: "shop", Name: "luks"}}, []string{"x xfs shop/db "}},
		"dataset":                  {[]client.Object{pool(dataset)}, recovery.Options{}, []string{datasetName + " nfs mine/" + datasetName + " "}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, i := range find(t, newAPI(t, c.objects...), c.options).Items {
				got = append(got, strings.Join([]string{i.Name, i.Format, i.ReservedFor, i.Refusal}, " "))
			}
			if !slices.EqualFunc(got, c.want, func(got, want string) bool {
				return got == want || !strings.HasSuffix(want, " ") && strings.HasPrefix(got, want)
			}) {
				t.Errorf("planned are %q, want %q", got, c.want)
			}
		})
	}
}

func family(t *testing.T) client.Client {
	return newAPI(t, drive("a", thin("x", "db", 1), thin("y", "other", 1), snapshot("of-x", "x", true), snapshot("of-gone", "gone", false)))
}

// objects are all volumes and snapshots; a confirmed deletion adds "!".
func objects(t *testing.T, api client.Client) (*admin.State, string) {
	s, err := admin.Read(t.Context(), api)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	add := func(o client.Object) {
		if !v1alpha1.Restored(o) || v1alpha1.OriginalUID(o) != uid(o.GetName()) {
			t.Errorf("%s would be created anew: %v", o.GetName(), o.GetAnnotations())
		}
		names = append(names, o.GetName()+map[bool]string{true: "!"}[v1alpha1.Deleting(o)])
	}
	for _, v := range s.Volumes {
		add(v)
	}
	for _, o := range s.Snapshots {
		add(&o)
	}
	return s, strings.Join(names, " ")
}

func TestRecover(t *testing.T) {
	api := family(t)
	for _, step := range []struct {
		names []string
		want  string
	}{{[]string{"of-x"}, "x of-x"}, {nil, "gone! x y of-gone of-x"}, {nil, "gone! x y of-gone of-x"}} {
		items, err := find(t, api, recovery.Options{}).Choose(step.names)
		if err = errors.Join(err, recovery.Recover(t.Context(), api, items)); err != nil {
			t.Fatal(err)
		}
		if _, got := objects(t, api); got != step.want {
			t.Fatalf("after the recovery of %v there are %q, want %q", step.names, got, step.want)
		}
	}
	s, _ := objects(t, api)
	x := s.Volumes[1]
	pv := s.PersistentVolume(v1alpha1.HandleOf(x)).Spec
	if x.GetTransport() != "rdma" || x.GetFilesystem() != v1alpha1.XFS || pv.AccessModes[0] != corev1.ReadWriteOncePod || pv.Capacity.Storage().Value() != size ||
		pv.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain || pv.ClaimRef.Name != "db" || len(s.PersistentVolumes) != 2 {
		t.Errorf("recovered are %+v and %+v", x, pv)
	}
	if f, _ := s.Snapshots[1].SavedFilesystem(); f == nil || f.Type != v1alpha1.XFS || s.Snapshots[1].Spec.Source != x.GetReference() {
		t.Errorf("the snapshot is %+v", s.Snapshots[1])
	}
	c := &unstructured.Unstructured{}
	c.SetGroupVersionKind(content)
	err := api.Get(t.Context(), client.ObjectKey{Name: "of-x"}, c)
	if h, _, _ := unstructured.NestedString(c.Object, "spec", "source", "snapshotHandle"); err != nil || h != v1alpha1.HandleOf(&s.Snapshots[1]).String() {
		t.Errorf("its content is %v, %v", c, err)
	}
}

func TestOnlyWhatIsNamedIsErased(t *testing.T) {
	api := family(t)
	for says, names := range map[string][]string{"has the snapshot of-x": {"x"}, "its volume x is an orphan": {"of-x"}, "must be one that": {"y", "z"}} {
		if _, err := find(t, api, recovery.Options{}).ChooseToErase(names); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%v: error %v, want one about %q", names, err, says)
		}
	}
	items, err := find(t, api, recovery.Options{}).ChooseToErase([]string{"x", "of-x"})
	if err = errors.Join(err, recovery.Erase(t.Context(), api, items)); err != nil {
		t.Fatal(err)
	}
	if s, got := objects(t, api); got != "x! of-x!" || len(s.PersistentVolumes) > 0 {
		t.Errorf("there are %q and %v", got, s.PersistentVolumes)
	}
}

// Its label is older than its mirror, and it may be stale.
func TestTheSourceOfAMigrationIsRecoveredAsAReplica(t *testing.T) {
	later := thin("later", "db", 2)
	label, _ := medium.ParseLabel(later.Label, later.Name)
	label.ParentUID, label.ParentName = uid("first"), "first"
	later.Label = label.String()
	plan := find(t, newAPI(t, drive("a", thin("first", "db", 1)), drive("b", later)), recovery.Options{})
	if len(plan.Items) != 2 {
		t.Fatalf("there are %d items", len(plan.Items))
	}
	for _, i := range plan.Items {
		if i.Refusal != "" || i.ReservedFor != "shop/db" || !strings.HasSuffix(i.Note, "use-replica first") {
			t.Errorf("%s is reserved for %s, with the refusal %q and the note %q", i.Name, i.ReservedFor, i.Refusal, i.Note)
		}
	}
}

func TestARestoredVolumeGetsAPersistentVolumeForItsClaim(t *testing.T) {
	restored := func(name string, found int64) *v1alpha1.Volume {
		return &v1alpha1.Volume{
			ObjectMeta: metav1.ObjectMeta{Name: name, UID: uid("new " + name), Annotations: map[string]string{
				v1alpha1.HandleAnnotation:      handle.Handle{Kind: handle.Volume, Name: name, UID: string(uid(name))}.String(),
				v1alpha1.RequestedByAnnotation: "shop/" + name,
			}},
			Spec: v1alpha1.VolumeSpec{OwnerNode: "a", Capacity: size, AccessMode: v1alpha1.ReadWriteMany}, Status: v1alpha1.VolumeStatus{ActualCapacity: found},
		}
	}
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"}, Spec: corev1.PersistentVolumeClaimSpec{
		VolumeName: "empty", AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany, corev1.ReadWriteOnce}, VolumeAttributesClassName: new("tuned"),
	}}
	api := newAPI(t, restored("db", size), restored("deleted-since", 0), claim)
	unused, err := prune.Find(t.Context(), api, time.Now())
	if _, refusal := prune.Choose(unused, []string{"db"}); err != nil || refusal == nil || !strings.Contains(refusal.Error(), "recover") {
		t.Errorf("prune: %v, %v", err, refusal)
	}
	for _, want := range []int{1, 0} {
		items, err := find(t, api, recovery.Options{}).Choose(nil)
		if err = errors.Join(err, recovery.Recover(t.Context(), api, items)); err != nil || len(items) != want {
			t.Fatalf("%d items, want %d: %v", len(items), want, err)
		}
	}
	s, _ := objects(t, api)
	pv := s.PersistentVolume(v1alpha1.HandleOf(s.Volumes[0])).Spec
	if pv.ClaimRef.Name != "db" || !slices.Equal(pv.AccessModes, claim.Spec.AccessModes) || ptr.Deref(pv.VolumeAttributesClassName, "") != "tuned" {
		t.Errorf("its PersistentVolume has %+v", pv)
	}
}

func TestAMigratedVolumeIsRecoveredWithOneReplica(t *testing.T) {
	replica := func(name string, b medium.Binding) v1alpha1.Orphan {
		o := thin(name, "db", 1)
		label, _ := medium.ParseLabel(o.Label, o.Name)
		label.ParentUID, label.ParentName, label.Binding = uid("volume"), "volume", &b
		o.Label = label.String()
		return o
	}
	api := newAPI(t, drive("a", replica("former", medium.Binding{Retired: true})), drive("b", replica("latest", medium.Binding{Claim: "shop/db", Replicas: 1})))
	m, former := &v1alpha1.VolumeMirror{}, &v1alpha1.NVMePartition{}
	err := errors.Join(recovery.Recover(t.Context(), api, find(t, api, recovery.Options{}).Items),
		api.Get(t.Context(), client.ObjectKey{Name: "volume"}, m), api.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "former"}, former))
	if err != nil || m.Spec.Replicas != 1 || !v1alpha1.Deleting(former) {
		t.Errorf("%d replicas, and the retired one is being deleted: %t; %v", m.Spec.Replicas, v1alpha1.Deleting(former), err)
	}
}
