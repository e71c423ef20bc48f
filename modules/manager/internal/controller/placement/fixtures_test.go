package placement

import (
	"context"
	"reflect"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/heartbeat"
	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
)

const (
	unit  = int64(4) << 20
	gib   = int64(1) << 30
	poolA = v1alpha1.PoolGUID("1001")
)

// watched is a Ledger whose events come from the test.
type watched struct {
	*ledger.Ledger
	informers informers
}

type informers struct {
	cache.Cache
	byType map[reflect.Type]*informer
}

func (c informers) GetInformer(_ context.Context, o client.Object, _ ...cache.InformerGetOption) (cache.Informer, error) {
	c.byType[reflect.TypeOf(o)] = &informer{}
	return c.byType[reflect.TypeOf(o)], nil
}

type informer struct {
	cache.Informer
	handler toolscache.ResourceEventHandler
}

func (i *informer) AddEventHandler(h toolscache.ResourceEventHandler) (toolscache.ResourceEventHandlerRegistration, error) {
	i.handler = h
	return nil, nil
}

func (w watched) show(o client.Object) { w.informers.byType[reflect.TypeOf(o)].handler.OnAdd(o, false) }

func holding(kinds ...string) (all []metav1.Condition) {
	for _, kind := range kinds {
		all = append(all, metav1.Condition{Type: kind, Status: metav1.ConditionTrue})
	}
	return all
}

// newLedger knows the ready node n1 and these objects.
func newLedger(t *testing.T, objects ...client.Object) watched {
	now := metav1.NowMicro()
	clock := func() time.Time { return now.Time }
	w := watched{ledger.New(ledger.Options{Clock: clock, Heartbeats: heartbeat.NewTracker(clock)}), informers{byType: map[reflect.Type]*informer{}}}
	if err := w.Watch(t.Context(), w.informers); err != nil {
		t.Fatal(err)
	}
	w.show(&v1alpha1.RDMAStorageNode{
		ObjectMeta: metav1.ObjectMeta{Name: "n1"},
		Spec:       v1alpha1.RDMAStorageNodeSpec{Portals: []v1alpha1.NodePortal{{Portal: v1alpha1.Portal{Transport: v1alpha1.TransportTCP}}}},
		Status:     v1alpha1.RDMAStorageNodeStatus{Conditions: holding(v1alpha1.ConditionReady, v1alpha1.ConditionNVMeInventoryReady)},
	})
	w.show(&coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.LeaseNamePrefix + "n1"}, Spec: coordinationv1.LeaseSpec{RenewTime: &now}})
	for _, o := range objects {
		w.show(o)
	}
	return w
}

// aDrive is the drive d1 with four units, and its claim.
func aDrive() []client.Object {
	return []client.Object{
		&v1alpha1.NVMeDevice{
			ObjectMeta: metav1.ObjectMeta{Name: "d1"}, Spec: v1alpha1.NVMeDeviceSpec{NodeName: "n1", SerialNumber: "S", TotalCapacity: 4 * unit},
			Status: v1alpha1.NVMeDeviceStatus{
				ClaimRef: &v1alpha1.ObjectReference{Name: "c", UID: "c"}, Conditions: holding(v1alpha1.ConditionHardwareAvailable, v1alpha1.ConditionMediaUsable),
			},
		},
		&v1alpha1.NVMeDeviceClaim{
			ObjectMeta: metav1.ObjectMeta{Name: "c", UID: "c"}, Spec: v1alpha1.NVMeDeviceClaimSpec{SerialNumber: "S"},
			Status: v1alpha1.NVMeDeviceClaimStatus{Active: true, MatchedDevice: "d1", NodeName: "n1"},
		},
	}
}

// plan is drive d1 as the ledger wants it.
func plan(t *testing.T, l watched) *v1alpha1.NVMeDevice {
	p, known := l.Plan(ledger.Account{Kind: v1alpha1.KindNVMePartition, Name: "d1"})
	if !known {
		t.Fatal("no plan for drive d1")
	}
	return p.Wanted.(*v1alpha1.NVMeDevice)
}

func aPool() client.Object {
	return &v1alpha1.StorageNode{
		ObjectMeta: metav1.ObjectMeta{Name: "n1"}, Spec: v1alpha1.StorageNodeSpec{AuthoritativePoolGUIDs: []v1alpha1.PoolGUID{poolA}},
		Status: v1alpha1.StorageNodeStatus{Conditions: holding(v1alpha1.ConditionReady), Pools: []v1alpha1.PoolStatus{{GUID: poolA, FreeBytes: 9 * gib, Ready: true}}},
	}
}

func aPartition(name string, size int64) *v1alpha1.NVMePartition {
	return &v1alpha1.NVMePartition{
		ObjectMeta: metav1.ObjectMeta{Namespace: "distort-system", Name: name, UID: types.UID(name)},
		Spec:       v1alpha1.NVMePartitionSpec{Size: size, TargetBackend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP},
	}
}

func aVolume(name string, size int64) *v1alpha1.Volume {
	return &v1alpha1.Volume{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name)},
		Spec:       v1alpha1.VolumeSpec{Type: v1alpha1.VolumeBlock, Capacity: size, Transport: v1alpha1.ProtocolNVMeTCP, Provenance: v1alpha1.ProvenanceDynamic},
	}
}
