package maintenance

import (
	"bytes"
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// on returns a class whose volumes are on this node.
func on(node string, more map[string]string) map[string]string {
	parameters := class(more)
	parameters["node-selector"] = corev1.LabelHostname + "=" + node
	return parameters
}

// cloning is a claim on the second node that is cloned to the third.
type cloning struct {
	source, clone *world.Volume
	// sum is the checksum of the source's file.
	sum string
}

// newSource creates a source with data that no pod uses. Its class has an encrypted volume's Secret, which a clone needs too.
func newSource(w *world.World, name string) *cloning {
	c := &cloning{source: w.Bound(w.Request(flow.Claim{Name: name, Size: "64Mi"}, w.Encrypted(on(second, nil))))}
	w.Start(world.NodeA, c.source)
	c.sum = w.Write(c.source)
	w.Stop(c.source)
	return c
}

func (c *cloning) requestClone(w *world.World) {
	claim := flow.Claim{Name: c.source.Claim + "-clone", Size: "64Mi", From: flow.FromClaim(c.source.Claim)}
	c.clone = w.Request(claim, w.Encrypted(on(third, nil)))
	c.clone.Volume = "pvc-" + w.Kubectl("get", "pvc", "-n", w.Namespace, claim.Name, "-o", "jsonpath={.metadata.uid}")
}

// beginSlowCopy requests the clone, and returns when its copy runs. That lasts for minutes unless release is called.
func (c *cloning) beginSlowCopy(w *world.World) (release func()) {
	w.On(second, "tc qdisc replace dev eth0 root tbf rate 1mbit burst 128kb latency 300ms")
	c.requestClone(w)
	w.Await(c.clone, "is being copied", func(m *v1alpha1.VolumeMirror) bool { return m.Status.Rebuild != "" })
	return func() { w.On(second, "tc qdisc del dev eth0 root") }
}

func (c *cloning) deleteSource(w *world.World) {
	w.Kubectl("delete", "pvc", "-n", w.Namespace, c.source.Claim, "--wait=false")
}

func (c *cloning) mustHaveData(w *world.World, volumes ...*world.Volume) {
	w.Start(world.NodeB, volumes...)
	for _, v := range volumes {
		w.MustHave(v, c.sum)
	}
}

func awaitClaimEvent(w *world.World, v *world.Volume, reason string, parts ...string) {
	w.T.Helper()
	_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", v.Claim, reason, parts...)
	w.Must(err)
}

func TestTheSourceOfACloneIsDeleted(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-deleted-source")
	w.Provide(suite.Partition)

	w.Part("during the copy", func(w *world.World) {
		c := newSource(w, "moved")
		provisioned := persistentVolumeOf(w, c.source)
		release := c.beginSlowCopy(w)
		c.deleteSource(w)
		awaitClaimEvent(w, c.source, "SourceDeleted", "kubectl distort undelete")
		awaitClaimEvent(w, c.clone, "SourceDeleted", "kubectl distort undelete")
		// Only now has csi-provisioner's last call ended, which could still have bound the clone.
		awaitClaimEvent(w, c.clone, "ProvisioningFailed", "is currently being deleted")
		release()

		w.Bound(c.clone)
		if diff := cmp.Diff(provisioned, persistentVolumeOf(w, c.clone)); diff != "" {
			w.T.Errorf("the PersistentVolume is not like those of csi-provisioner (-source +clone):\n%s", diff)
		}
		c.mustHaveData(w, c.clone)
		w.UntilKubectl("", "get", "pv", c.source.Volume, "--ignore-not-found", "-o", "name")
		w.Must(w.DeleteClass(w.T.Context(), w.Namespace+"-"+c.source.Claim))
		w.Remove(c.clone)
	})

	w.Part("under its pod, before the copy can begin", func(w *world.World) {
		c := newSource(w, "kept")
		w.Start(world.NodeA, c.source)
		w.Must(w.Cordon(w.T.Context(), w.DriveOf(third), true))
		c.requestClone(w)
		awaitClaimEvent(w, c.clone, "ProvisioningFailed", "ResourceExhausted")
		c.deleteSource(w)
		awaitClaimEvent(w, c.clone, "ProvisioningFailed", "is currently being deleted")
		for _, v := range []*world.Volume{c.source, c.clone} {
			awaitClaimEvent(w, v, "SourceDeleted", "kubectl distort undelete")
			suite.MustBreakAt(w.T, w.Lab, v.Claim, "pvc", "deleted")
		}

		undelete := []string{"undelete", "-n", w.Namespace, c.source.Claim, "--apply"}
		w.T.Log(w.Distort(undelete...))
		c.sum = w.Write(c.source)
		w.Stop(c.source)

		w.T.Log("the clone holds the new claim as it held the old one")
		c.deleteSource(w)
		w.T.Log(w.Distort(undelete...))
		w.Must(w.Cordon(w.T.Context(), w.DriveOf(third), false))
		c.mustHaveData(w, c.source, w.Bound(c.clone))
		w.Remove(c.source, c.clone)
	})
	w.Finish()
}

// persistentVolumeOf returns the spec of a volume's PersistentVolume without what is particular to the volume.
func persistentVolumeOf(w *world.World, v *world.Volume) corev1.PersistentVolumeSpec {
	pv := &corev1.PersistentVolume{}
	w.Must(w.Client().Get(w.T.Context(), client.ObjectKey{Name: v.Volume}, pv))
	spec := pv.Spec
	spec.ClaimRef, spec.StorageClassName, spec.CSI.VolumeHandle = nil, "", ""
	delete(spec.CSI.VolumeAttributes, "storage.kubernetes.io/csiProvisionerIdentity")
	return spec
}

func TestTheSnapshotOfAMigratedZvolIsRestoredUnderAnotherKey(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-other-key")
	zvol := w.Backends(suite.Zvol.Is)[0]
	for _, name := range []string{"old", "new"} {
		secret := &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.DefaultNamespace, Name: name},
			Data:       map[string][]byte{v1alpha1.EncryptionKeyField: bytes.Repeat([]byte(name[:1]), 32)},
		}
		w.Must(w.Client().Create(t.Context(), secret))
		t.Cleanup(func() { w.Must(w.Client().Delete(context.WithoutCancel(t.Context()), secret)) })
	}
	w.Configure("agent.encryptionSecrets={old,new}")
	w.Provide(zvol)
	withKey := func(name string) map[string]string {
		return class(map[string]string{"target-backend": "zfs", "encryption-secret": name})
	}

	v := w.Bound(w.Request(flow.Claim{Name: "data", Size: "32Mi"}, withKey("old")))
	w.Start(world.NodeA, v)
	sum := w.Write(v)
	w.Snapshot("before", v)
	migrate(w, v, "--wait=false")
	mustSettleOn(w, v, first, second, third)

	t.Log("a clone takes the snapshot over, so that the former replica can go")
	heir := w.Bound(w.Request(flow.Claim{Name: "heir", Size: "32Mi", From: flow.FromSnapshot("before")}, withKey("old")))
	w.UntilKubectl("", "get", "volumes.storage.distort.io", v.Volume, "--ignore-not-found", "-o", "name")

	restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "32Mi", From: flow.FromSnapshot("before")}, withKey("new")))
	w.Start(world.NodeB, restored)
	w.MustHave(restored, sum)
	w.Must(w.DeleteSnapshot(t.Context(), "before"))
	w.Finish(v, heir, restored)
}
