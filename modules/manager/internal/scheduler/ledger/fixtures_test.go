package ledger

import (
	"fmt"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/heartbeat"
)

const unit = int64(4) << 20

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// pools is the account of node n1's pools.
var pools = Account{v1alpha1.KindVolume, "n1"}

func drive(device string) Account { return Account{v1alpha1.KindNVMePartition, device} }

// drivePlan is a Plan with its objects as devices.
type drivePlan struct {
	Plan
	Device, Applied *v1alpha1.NVMeDevice
	v1alpha1.NVMeDeviceStatus
}

func planOf(l *Ledger, device string) (drivePlan, bool) {
	plan, known := l.Plan(drive(device))
	if !known {
		return drivePlan{}, false
	}
	wanted := plan.Wanted.(*v1alpha1.NVMeDevice)
	return drivePlan{plan, plan.Base.(*v1alpha1.NVMeDevice), wanted, wanted.Status}, true
}

// poolPlan is a Plan for the pools of node n1.
type poolPlan struct {
	Plan
	Owner        *v1alpha1.StorageNode
	Reservations []v1alpha1.PoolReservation
}

func poolPlanOf(l *Ledger) (poolPlan, bool) {
	plan, known := l.Plan(pools)
	if !known {
		return poolPlan{}, false
	}
	return poolPlan{plan, plan.Base.(*v1alpha1.StorageNode), plan.Wanted.(*v1alpha1.StorageNode).Status.Reservations}, true
}

func conditions(kinds ...string) []metav1.Condition {
	var all []metav1.Condition
	for _, kind := range kinds {
		all = append(all, metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: "Tested"})
	}
	return all
}

func aDevice(name, node string, total int64) *v1alpha1.NVMeDevice {
	return &v1alpha1.NVMeDevice{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec:       v1alpha1.NVMeDeviceSpec{NodeName: node, SerialNumber: "serial-" + name, TotalCapacity: total},
		Status: v1alpha1.NVMeDeviceStatus{
			ClaimRef:   &v1alpha1.ObjectReference{Namespace: "default", Name: "claim-" + name, UID: types.UID("claim-" + name)},
			Conditions: conditions(v1alpha1.ConditionHardwareAvailable, v1alpha1.ConditionMediaUsable),
		},
	}
}

func aClaim(device, node string) *v1alpha1.NVMeDeviceClaim {
	return &v1alpha1.NVMeDeviceClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "claim-" + device, UID: types.UID("claim-" + device)},
		Spec:       v1alpha1.NVMeDeviceClaimSpec{SerialNumber: "serial-" + device},
		Status:     v1alpha1.NVMeDeviceClaimStatus{Active: true, MatchedDevice: device, NodeName: node},
	}
}

func aNode(name string) *v1alpha1.RDMAStorageNode {
	return &v1alpha1.RDMAStorageNode{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: v1alpha1.RDMAStorageNodeSpec{NodeName: name, Portals: []v1alpha1.NodePortal{
			{Portal: v1alpha1.Portal{Transport: v1alpha1.TransportTCP, Address: "10.0.0.1", Port: 4420}},
		}},
		Status: v1alpha1.RDMAStorageNodeStatus{Conditions: conditions(v1alpha1.ConditionReady, v1alpha1.ConditionNVMeInventoryReady)},
	}
}

func aLease(node string, renewed time.Time) *coordinationv1.Lease {
	micro := metav1.NewMicroTime(renewed)
	return &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.LeaseNamePrefix + node},
		Spec:       coordinationv1.LeaseSpec{RenewTime: &micro},
	}
}

func aPartition(name string, size int64) *v1alpha1.NVMePartition {
	return &v1alpha1.NVMePartition{
		ObjectMeta: metav1.ObjectMeta{Namespace: "distort-system", Name: name, UID: types.UID(name), ResourceVersion: "1"},
		Spec:       v1alpha1.NVMePartitionSpec{Size: size, TargetBackend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP},
	}
}

func aReservation(partition string, size int64) v1alpha1.Reservation {
	return v1alpha1.Reservation{
		ObjectReference: v1alpha1.ObjectReference{Namespace: "distort-system", Name: partition, UID: types.UID(partition)},
		Size:            size, TargetBackend: v1alpha1.BackendKernel,
	}
}

func placed(p *v1alpha1.NVMePartition, placement *Placement, version string) *v1alpha1.NVMePartition {
	p = p.DeepCopy()
	p.ResourceVersion = version
	p.Spec.NodeName, p.Spec.ParentDeviceSerialNumber, p.Spec.ClaimRef = placement.Node, placement.Serial, &placement.Claim
	return p
}

// newLedger is a Ledger with drives of these sizes, each in a node of its own
// where drive d1 is in node n1.
func newLedger(clock func() time.Time, sizes ...int64) *Ledger {
	l := New(Options{Clock: clock, Heartbeats: heartbeat.NewTracker(clock), DefaultDomain: "default"})
	for i, size := range sizes {
		device, node := fmt.Sprintf("d%d", i+1), fmt.Sprintf("n%d", i+1)
		l.accountSeen(aDevice(device, node, size))
		l.claimSeen(aClaim(device, node))
		l.nodeSeen(aNode(node))
		l.leaseSeen(aLease(node, clock()))
	}
	return l
}

func fixed() time.Time { return now }

// reserve writes the plan of a device, as package capacity does.
func reserve(t *testing.T, l *Ledger, device string) *v1alpha1.NVMeDevice {
	t.Helper()
	plan, known := planOf(l, device)
	if !known {
		t.Fatalf("no plan for device %s", device)
	}
	d := plan.Applied
	l.Wrote(d)
	return d
}

// decidedDevice is the device that a partition was decided for.
func decidedDevice(l *Ledger, p *v1alpha1.NVMePartition) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if v := l.volumes[p.UID]; v != nil && v.decided != nil {
		return v.decided.account.id().Name
	}
	return ""
}

// mustDecide asks for a partition's place and fails the test when there is none.
func mustDecide(t *testing.T, l *Ledger, p *v1alpha1.NVMePartition) (device string) {
	t.Helper()
	attempt := l.Place(p, nil)
	if device = decidedDevice(l, p); device == "" {
		t.Fatalf("nothing is decided for partition %s: %+v", p.Name, attempt)
	}
	return device
}

// mustPlace places a partition with all steps and fails the test when there is
// no space.
func mustPlace(t *testing.T, l *Ledger, p *v1alpha1.NVMePartition) *Placement {
	t.Helper()
	reserve(t, l, mustDecide(t, l, p))
	attempt := l.Place(p, nil)
	if attempt.Placement == nil {
		t.Fatalf("partition %s is not placed after its reservation: refusal %q", p.Name, attempt.Refusal)
	}
	return attempt.Placement
}

// free is what is left of a device in bytes, or -1 when it is not claimed.
func free(t *testing.T, l *Ledger, device string) int64 {
	t.Helper()
	plan, known := planOf(l, device)
	switch {
	case !known:
		t.Fatalf("no plan for device %s", device)
	case plan.FreeCapacity == nil:
		return -1
	}
	return *plan.FreeCapacity
}
