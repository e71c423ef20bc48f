package pools

import (
	"bytes"
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	nfsClass    = "e2e-datasets"
	secretClass = "e2e-encrypted"
	keySecret   = "e2e-key"
	// shared is a dataset with a pod of its name on the first node, and pod beside on the second.
	shared, beside = "shared", "beside"
	// sealed is an encrypted zvol over RDMA.
	sealed = "sealed"
	clone  = "clone"
)

// TestDatasetsKeysAndImports runs its parts in order on one pool.
func TestDatasetsKeysAndImports(t *testing.T) {
	onAPool(t, []part{
		{"pods on two nodes write one dataset", written},
		{"a pod with an fsGroup starts on a dataset with a private directory, and owns a zvol", withFSGroup},
		{"a fenced node writes no more and holds no lock", fenced},
		{"a zvol and a dataset are adopted and given back", adopted},
		{"an encrypted zvol over RDMA waits for its key", encrypted},
		{"another node leaves the pool alone, and pods go on when it is back", travelled},
		{"nothing is left", emptied},
	})
}

// sh runs a script in a guest.
func (w *world) sh(t *testing.T, node, script string, args ...string) string {
	t.Helper()
	out, err := suite.Guest(t, w.lab, node).Output(t.Context(), append([]string{"sh", "-ec", script, "sh"}, args...)...)
	suite.Must(t, err)
	return strings.TrimSpace(out)
}

func written(t *testing.T, w *world) {
	suite.Must(t, w.CreateClass(t.Context(), flow.Class{Name: nfsClass, Parameters: map[string]string{
		"target-backend": "zfs", "transport": "nfs", "pool": pool, "nfs-export-cidrs": "10.77.0.0/24", "recordsize": "16K",
	}, MountOptions: []string{"nfsvers=4.2", "hard", "noatime"}}))
	v := w.provision(t, flow.Claim{Name: shared, Class: nfsClass, Size: "64Mi", AccessMode: corev1.ReadWriteMany})
	if size := w.sh(t, w.node, `zfs get -Hp -o value recordsize "$1"`, v.Status.DatasetPath); size != "16384" {
		t.Errorf("the dataset has recordsize %s, want 16384", size)
	}
	w.start(t, shared, first)
	if out := w.sh(t, second, `mount -t nfs4 -o retry=0 "$1" /mnt 2>&1 || true`, v.Status.NFSServer+":"+v.Status.ExportPath); !strings.Contains(out, "denied") {
		t.Errorf("a node of the network without an attachment mounts: %q", out)
	}
	_, err := w.StartPod(t.Context(), flow.Pod{Name: beside, Image: prepare.WorkloadImage, Claim: shared, Node: second})
	suite.Must(t, err)
	w.mustHave(t, beside, second, w.write(t, shared))
	// With that ZFS ends every export that stands in no file.
	w.sh(t, w.node, `zfs create -o mountpoint=/var/tmp/other "$1"; zfs destroy "$1"`, pool+"/other")
	w.mustHave(t, shared, first, w.write(t, beside))
	if owner := w.sh(t, w.node, `stat -c %u "$1/file"`, v.Status.ExportPath); owner != "65534" {
		t.Errorf("root of a pod wrote as user %s", owner)
	}
}

// Scripts for a node with one dataset. The writer holds a lock on a file and appends to it
// for ever, by that descriptor and by its name, whatever it is told.
const (
	inDataset = `cd "$(findmnt -n -f -t nfs4 -o TARGET)"; `
	writer    = inDataset + `setsid sh -c 'echo $$ >/run/writer; exec 3>>log; flock 3; while :; do echo x >&3; echo y >>log; sleep 0.3; done' >/dev/null 2>&1 &
until [ -s /run/writer ]; do sleep 1; done`
	tryLock = inDataset + `exec 3>>log; if flock -n 3; then echo free; fi`
)

// The node is detached behind the back of its kubelet, as one that is taken for dead, and
// then admitted again.
func fenced(t *testing.T, w *world) {
	ctx := t.Context()
	v, err := w.PoolVolume(ctx, shared)
	suite.Must(t, err)
	w.sh(t, second, writer)
	size := func() string { return w.sh(t, w.node, `sleep 5; stat -c %s "$1/log"`, v.Status.ExportPath) }
	locked := func() bool { return w.sh(t, first, tryLock) == "" }
	if before := size(); before == size() || !locked() {
		t.Fatal("the writer does not write, or holds no lock")
	}

	key := client.ObjectKey{Namespace: v1alpha1.DefaultNamespace, Name: identity.SharedAttachmentName(string(v.UID), second)}
	old, next := &v1alpha1.NVMeVolumeAttachment{}, &v1alpha1.NVMeVolumeAttachment{}
	suite.Must(t, w.Client().Get(ctx, key, old))
	suite.Must(t, w.Client().Delete(ctx, old))
	next.Namespace, next.Name, next.Spec = key.Namespace, key.Name, old.Spec
	next.Spec.AttachmentID = string(uuid.NewUUID())
	suite.Must(t, w.Eventually(ctx, "the node is fenced", func(ctx context.Context) (string, error) {
		if err := w.Client().Get(ctx, key, old); err != nil {
			return "", client.IgnoreNotFound(err)
		}
		return flow.Conditions(old.Status.Conditions), nil
	}))
	last := w.sh(t, w.node, `stat -c %s "$1/log"`, v.Status.ExportPath)
	if locked() {
		t.Error("the fenced node holds its lock")
	}
	suite.Must(t, w.Client().Create(ctx, next))
	w.sh(t, w.node, `until grep -q "$1" /var/lib/nfs/etab; do sleep 1; done; sleep 10`, next.Spec.AttachmentID)
	if now := size(); now != last {
		t.Errorf("the log had %s bytes at the fence, and has %s", last, now)
	}

	w.sh(t, second, `kill -9 "-$(cat /run/writer)"`)
	suite.Must(t, w.DeletePod(ctx, beside))
	w.mustHave(t, shared, first, w.write(t, shared))
}

// legacy makes a zvol and a dataset with the same file, and prints its checksum.
const legacy = `zfs create -o mountpoint=/var/tmp/home "$1/home"
head -c 1M /dev/urandom >/var/tmp/home/file
zfs create -V 32M "$1/disk"
until [ -b "/dev/zvol/$1/disk" ]; do sleep 1; done
mkfs.ext4 -q -d /var/tmp/home "/dev/zvol/$1/disk"
sha256sum /var/tmp/home/file | cut -c 1-64
zfs unmount "$1/home"`

func adopted(t *testing.T, w *world) {
	ctx, sum := t.Context(), w.sh(t, w.node, legacy, pool)
	for name, spec := range map[string]v1alpha1.VolumeImportSpec{
		"disk": {Type: v1alpha1.VolumeBlock, Transport: v1alpha1.ProtocolNVMeTCP, FSType: v1alpha1.Ext4},
		"home": {Type: v1alpha1.VolumeFilesystem, Transport: v1alpha1.ProtocolNFS, NFSExport: &v1alpha1.NFSExport{CIDRs: []string{"10.77.0.0/24"}}},
	} {
		spec.OwnerNode, spec.PoolGUID, spec.Dataset = w.node, v1alpha1.PoolGUID(w.guid), v1alpha1.DatasetName(name)
		release, err := w.Import(ctx, name, spec)
		suite.Must(t, err)
		w.start(t, name, second)
		w.mustHave(t, name, second, sum)
		suite.Must(t, w.DeletePod(ctx, name))
		suite.Must(t, release(ctx))
		w.sh(t, w.node, `zfs destroy "$1"`, pool+"/"+name) // it is still there, and nobody has it
	}
}

func key() *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.DefaultNamespace, Name: keySecret},
		Data:       map[string][]byte{v1alpha1.EncryptionKeyField: bytes.Repeat([]byte("k\x00\xff\n"), 8)},
	}
}

func encrypted(t *testing.T, w *world) {
	ctx := t.Context()
	suite.Must(t, w.CreateClass(ctx, flow.Class{Name: secretClass, Parameters: map[string]string{
		"target-backend": "zfs", "transport": "rdma", "encryption-secret": keySecret,
	}}))
	suite.Must(t, w.CreateClaim(ctx, flow.Claim{Name: sealed, Class: secretClass, Size: "64Mi"}))
	suite.MustBreakAt(t, w.lab, sealed, "storage", v1alpha1.ReasonKeyMissing)
	suite.Must(t, w.Client().Create(ctx, key()))
	source, err := w.WaitPoolBound(ctx, sealed)
	suite.Must(t, err)
	w.start(t, sealed, second)
	copied := w.provision(t, flow.Claim{Name: clone, Class: secretClass, Size: "64Mi", From: flow.FromClaim(sealed)})
	if root, err := zpool.Property(ctx, w.storage, "encryptionroot", copied.Status.DatasetPath); err != nil || root != source.Status.DatasetPath {
		t.Errorf("the clone has the key of %q: %v", root, err)
	}
	suite.Must(t, w.DeleteClaim(ctx, clone))
}

// The storage node loses its power and starts without the pool, which turns up on another
// node that declares it too.
func travelled(t *testing.T, w *world) {
	ctx, other := t.Context(), suite.Guest(t, w.lab, first)
	sums := map[string]string{shared: w.write(t, shared), sealed: w.write(t, sealed)}
	suite.Must(t, w.Evacuate(ctx, w.node))
	w.sh(t, w.node, "sync") // the file that is the pool's disk
	suite.Must(t, w.lab.PowerOff(ctx, w.node))
	suite.Must(t, w.lab.PowerOn(ctx, w.node))
	suite.Must(t, zpool.Load(ctx, w.storage, w.modules))
	suite.Must(t, zpool.ServeNFS(ctx, w.storage))

	suite.Must(t, zpool.Load(ctx, other, w.modules))
	suite.Must(t, zpool.Carry(ctx, w.storage, other, pool))
	suite.Must(t, zpool.Import(ctx, other, pool))
	const look = `zfs list -H -o name,guid,mounted,keystatus; ls /sys/kernel/config/nvmet/subsystems 2>/dev/null || true`
	before := w.sh(t, first, look)
	suite.Must(t, w.RunAgent(ctx, first, true))
	suite.Must(t, w.DeclarePools(ctx, first, domain, w.guid))
	_, err := w.WaitStorageNode(ctx, first, v1alpha1.ReasonObservationSucceeded)
	suite.Must(t, err)
	_, err = w.WaitStorageNode(ctx, w.node, v1alpha1.ReasonPoolIdentityMismatch, w.guid)
	suite.Must(t, err)
	suite.Must(t, w.CreateClaim(ctx, flow.Claim{Name: "twice", Class: class, Size: "64Mi"}))
	_, err = w.WaitEvent(ctx, "PersistentVolumeClaim", "twice", "ProvisioningFailed", string(eligibility.DuplicatePool))
	suite.Must(t, err)
	if after := w.sh(t, first, look); after != before {
		t.Errorf("the other node had\n%s\nand has\n%s", before, after)
	}
	suite.Must(t, w.DeleteClaim(ctx, "twice"))
	suite.Must(t, w.DeleteStorageNode(ctx, first))
	suite.Must(t, w.RunAgent(ctx, first, false))
	suite.Must(t, zpool.Destroy(ctx, other, pool))

	suite.Must(t, zpool.Import(ctx, w.storage, pool))
	for pod, node := range map[string]string{shared: first, sealed: second} {
		v, err := w.PoolVolume(ctx, pod)
		suite.Must(t, err)
		suite.Must(t, w.WaitVolume(ctx, v.Name, v1alpha1.ConditionExported, v1alpha1.ReasonExported))
		w.mustHave(t, pod, node, sums[pod])
		w.write(t, pod)
	}
	suite.Must(t, w.Client().Delete(ctx, &v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: first}}))
}

func emptied(t *testing.T, w *world) {
	ctx := t.Context()
	for name, class := range map[string]string{shared: nfsClass, sealed: secretClass} {
		suite.Must(t, w.DeletePod(ctx, name))
		suite.Must(t, w.WaitDetached(ctx, name))
		gone, err := w.RequestDeletion(ctx, name)
		suite.Must(t, err)
		suite.Must(t, gone(ctx))
		suite.Must(t, w.DeleteClass(ctx, class))
	}
	w.mustHold(t, pool+"/distort/fs")
	if left := w.sh(t, w.node, `cat /var/lib/nfs/etab; find /etc/exports.d "$1" -mindepth 1 ! -name 'zfs.*'`, identity.ExportRoot); left != "" {
		t.Errorf("left on the storage node: %s", left)
	}
	suite.Must(t, w.Client().Delete(ctx, key()))
	suite.Must(t, w.DeleteStorageNode(ctx, w.node))
	suite.Must(t, zpool.Destroy(ctx, w.storage, pool))
}
