package kubectl_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestEveryCommandKnowsVolumesOfPools(t *testing.T) {
	ns := namespaceOf(t)
	claim := newClaim(ns, "shared", "distort-tcp", corev1.ClaimPending)
	create(t, claim)
	owner := &v1alpha1.StorageNode{
		ObjectMeta: metav1.ObjectMeta{Name: storageNode},
		Spec:       v1alpha1.StorageNodeSpec{AuthoritativePoolGUIDs: []v1alpha1.PoolGUID{"7"}, NetworkDomain: "default"},
	}
	v := &v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: "pvc-" + string(claim.UID)}, Spec: v1alpha1.VolumeSpec{
		Type: v1alpha1.VolumeBlock, Capacity: gib, Transport: v1alpha1.ProtocolNVMeTCP, Provenance: v1alpha1.ProvenanceDynamic,
		DeletionPolicy: v1alpha1.DeletionDelete, RequestFingerprint: strings.Repeat("a", 64), OwnerNode: storageNode, PoolGUID: "7", NetworkDomain: "default",
	}}
	create(t, owner, v)
	owner.Status.Pools = []v1alpha1.PoolStatus{{GUID: "7", Name: "tank", FreeBytes: 3 * gib, SampleGeneration: 1, Ready: true}}
	update(t, owner)
	v.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionProvisioned, metav1.ConditionFalse, v1alpha1.ReasonKeyMissing, "no such Secret")}
	update(t, v)

	term := open(t, server.viewer)
	term.run(t, "explain", "shared", "-n", ns).ended(t, 1, "pool 7", "Volume "+v.Name+" Provisioned=False, KeyMissing", "agent on node "+storageNode)
	term.run(t, "trace", "shared", "-n", ns).ended(t, 0, "Volume "+v.Name, "Provisioned=False")
	term.run(t, "what-if", "drain-node", storageNode).ended(t, 1, v.Name, "I/O waits")
	term.run(t, "capacity").ended(t, 0, "pool tank", v.Name, "25%")

	owner.Status.Pools[0].Ready = false
	owner.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonCapacityAccountingFailed, "no disk answers")}
	update(t, owner)
	term.run(t, "explain", "--all").ended(t, 1, "StorageNode "+storageNode, "no disk answers")
}
