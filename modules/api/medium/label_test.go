package medium_test

import (
	"reflect"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	uid   = "0b7e4c1a-58d2-4f6e-9a31-6c2d8e5f7a90"
	other = "5f1d9b3e-2c47-4a80-b6e5-0d3a7c9e1f24"
)

func named(name, requester string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, UID: uid, CreationTimestamp: metav1.Unix(1772366400, 0), Annotations: map[string]string{v1alpha1.RequestedByAnnotation: requester}}
}

// The texts are on drives, and never change.
func TestLabels(t *testing.T) {
	partition := func(requester string, f v1alpha1.FilesystemType) *v1alpha1.NVMePartition {
		return &v1alpha1.NVMePartition{ObjectMeta: named("pvc-1", requester), Spec: v1alpha1.NVMePartitionSpec{Transport: "tcp", AccessMode: v1alpha1.ReadWriteOnce, Filesystem: f}}
	}
	dataset := &v1alpha1.Volume{ObjectMeta: named("pvc-1", "shop/db"), Spec: v1alpha1.VolumeSpec{
		Transport: v1alpha1.ProtocolNFS, AccessMode: v1alpha1.ReadWriteMany, Encryption: &v1alpha1.Encryption{SecretName: "key"},
		NFSExport: &v1alpha1.NFSExport{CIDRs: []string{"10.0.0.0/24", "fd00::/64"}, AccessMode: v1alpha1.NFSReadOnly, RootSquash: new(false)},
	}}
	source := partition("shop/db", v1alpha1.XFS)
	source.UID = other
	secure, encrypted := partition("", ""), partition("", "")
	secure.Spec.Security = v1alpha1.Security{Authentication: v1alpha1.AuthenticationRequired, TLS: true, Encrypted: true}
	encrypted.Spec.Security.Encrypted = true
	const start = "1_" + uid + "_pvc-1_1772366400_"
	for text, l := range map[string]medium.Label{
		start + "tcp_ReadWriteOnce________required.tls.luks":                      medium.LabelOf(secure),
		start + "tcp_ReadWriteOnce________luks":                                   medium.LabelOf(encrypted),
		start + "tcp_ReadWriteOnce_ext4_shop_db.0":                                medium.LabelOf(partition("shop/db.0", v1alpha1.Ext4)),
		start + "tcp_ReadWriteOnce":                                               medium.LabelOf(partition("shop/d_b", "")),
		start + "nfs_ReadWriteMany__shop_db___key_ro,false,10.0.0.0/24,fd00::/64": medium.LabelOf(dataset),
		start + "tcp_ReadWriteOnce_xfs_shop_daily_" + other + "_pvc-1":            medium.SnapshotLabelOf(&v1alpha1.Snapshot{ObjectMeta: named("pvc-1", "shop/daily")}, source),
	} {
		if l.String() != text {
			t.Errorf("written is %s, want %s", l, text)
		}
		if got, ok := medium.ParseLabel(text, identity.ExternalID(uid)); !ok || !reflect.DeepEqual(got, l) {
			t.Errorf("%s is read as %#v, %t", text, got, ok)
		}
		if _, ok := medium.ParseLabel(text, identity.ExternalID(other)); ok {
			t.Errorf("%s is taken for the label of another volume", text)
		}
	}
	for text, want := range map[string]bool{
		"": false, "1_" + uid: false, "2" + start[1:]: false, start + "tcp\x1b[2J": false, start + "nfs________rw": false, start + "tcp_________later field": true,
	} {
		if _, ok := medium.ParseLabel(text, identity.SnapshotID(uid)); ok != want {
			t.Errorf("%q is a label: %t", text, ok)
		}
	}
}

func FuzzParseLabel(f *testing.F) {
	f.Add("pvc-1_1_nfs_ReadWriteMany__shop_db___key_ro,false,10.0.0.0/24")
	f.Fuzz(func(t *testing.T, rest string) {
		l, ok := medium.ParseLabel("1_"+uid+"_"+rest, identity.ExternalID(uid))
		if again, _ := medium.ParseLabel(l.String(), identity.ExternalID(uid)); ok && !reflect.DeepEqual(again, l) {
			t.Errorf("%#v is read back as %#v", l, again)
		}
	})
}

func TestACopyOfARecoveredObjectHasAnotherName(t *testing.T) {
	p := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "a", UID: uid, Annotations: map[string]string{
		v1alpha1.HandleAnnotation: "partition:ns:a:" + other, v1alpha1.RecoveredAnnotation: "vol-old/id",
	}}}
	if got := medium.Name(p); got != "vol-old" {
		t.Errorf("the recovered object is %s", got)
	}
	if p.Name = "b"; medium.Name(p) != identity.ExternalID(uid) {
		t.Errorf("its copy is %s", medium.Name(p))
	}
}
