package volume

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// at is a scope that got as far as the given step of: nothing, claim, device, export.
func at(steps int, before v1alpha1.NVMePartitionStatus, f *reconcileutil.Failure) *scope {
	p := &v1alpha1.NVMePartition{
		ObjectMeta: metav1.ObjectMeta{Namespace: "distort-system", Name: "pvc-1", UID: "6f1c2a34-0000-4000-8000-000000000001", Generation: 3},
		Spec: v1alpha1.NVMePartitionSpec{
			NodeName: "storage-0", ParentDeviceSerialNumber: "S1",
			ClaimRef: &v1alpha1.ObjectReference{Namespace: "a", Name: "claim", UID: "u"},
		},
		Status: before,
	}
	s := &scope{volume: p, kind: &onDrive{}, failure: f}
	if steps > 0 {
		s.claim = p.Spec.ClaimRef
	}
	if steps > 1 {
		s.device = storage.Device{ID: "0d", Path: "/dev/nvme0n1p1", SizeBytes: 4 << 20}
	}
	if steps > 2 {
		s.exported = &export.Outcome{}
		s.exported.Portals = []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: "10.0.0.1", Port: 4420}}
	}
	return s
}

func statusOf(s *scope) v1alpha1.NVMePartitionStatus { return drive.Partition(withStatus(s)).Status }

func fail(condition, reason string, retry reconcileutil.RetryPolicy) *reconcileutil.Failure {
	return &reconcileutil.Failure{Condition: condition, Reason: reason, Retry: retry, Err: errors.New(strings.Repeat("x", 1<<16))}
}

func TestConditionsSayWhatTheReconcileFound(t *testing.T) {
	exported := statusOf(at(3, v1alpha1.NVMePartitionStatus{}, nil))
	for name, c := range map[string]struct {
		scope *scope
		want  map[string]string
		state v1alpha1.PartitionState
	}{
		"all done": {
			scope: at(3, v1alpha1.NVMePartitionStatus{}, nil),
			want: map[string]string{
				"Placed": "True/Placed", "ClaimAuthorized": "True/ClaimMatches", "Provisioned": "True/Carved", "Exported": "True/Exported",
			},
			state: v1alpha1.PartitionExported,
		},
		"a new one waits for its drive": {
			scope: at(0, v1alpha1.NVMePartitionStatus{}, fail(v1alpha1.ConditionClaimAuthorized, v1alpha1.ReasonDeviceMissing, reconcileutil.OnEvent)),
			want:  map[string]string{"Placed": "True/Placed", "ClaimAuthorized": "False/DeviceMissing"},
			state: v1alpha1.PartitionPending,
		},
		"an exported one lost its drive": {
			scope: at(0, exported, fail(v1alpha1.ConditionClaimAuthorized, v1alpha1.ReasonDeviceMissing, reconcileutil.Poll)),
			want: map[string]string{
				"Placed": "True/Placed", "ClaimAuthorized": "False/DeviceMissing", "Provisioned": "True/Carved", "Exported": "False/ExportFailed",
			},
			state: v1alpha1.PartitionCreating,
		},
		"the claim matches and the drive is missing": {
			scope: at(1, exported, fail(v1alpha1.ConditionClaimAuthorized, v1alpha1.ReasonDeviceMissing, reconcileutil.Poll)),
			want: map[string]string{
				"Placed": "True/Placed", "ClaimAuthorized": "False/DeviceMissing", "Provisioned": "True/Carved", "Exported": "False/ExportFailed",
			},
			state: v1alpha1.PartitionCreating,
		},
		"a new one finds no space": {
			scope: at(1, v1alpha1.NVMePartitionStatus{}, fail(v1alpha1.ConditionProvisioned, v1alpha1.ReasonNoSpace, reconcileutil.Terminal)),
			want:  map[string]string{"Placed": "True/Placed", "ClaimAuthorized": "True/ClaimMatches", "Provisioned": "False/NoSpace"},
			state: v1alpha1.PartitionFailed,
		},
		"an exported one lost its volume": {
			scope: at(1, exported, fail(v1alpha1.ConditionProvisioned, v1alpha1.ReasonDataLoss, reconcileutil.Terminal)),
			want: map[string]string{
				"Placed": "True/Placed", "ClaimAuthorized": "True/ClaimMatches", "Provisioned": "False/DataLoss", "Exported": "False/ExportFailed",
			},
			state: v1alpha1.PartitionFailed,
		},
		"created, and the target refuses": {
			scope: at(2, v1alpha1.NVMePartitionStatus{}, fail(v1alpha1.ConditionExported, v1alpha1.ReasonExportFailed, reconcileutil.Backoff)),
			want: map[string]string{
				"Placed": "True/Placed", "ClaimAuthorized": "True/ClaimMatches", "Provisioned": "True/Carved", "Exported": "False/ExportFailed",
			},
			state: v1alpha1.PartitionCreating,
		},
		"placement had failed before": {
			scope: at(3, v1alpha1.NVMePartitionStatus{Conditions: []metav1.Condition{
				{Type: v1alpha1.ConditionPlaced, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNoCandidate}}}, nil),
			want: map[string]string{
				"Placed": "True/Placed", "ClaimAuthorized": "True/ClaimMatches", "Provisioned": "True/Carved", "Exported": "True/Exported",
			},
			state: v1alpha1.PartitionExported,
		},
	} {
		t.Run(name, func(t *testing.T) {
			st := statusOf(c.scope)
			got := map[string]string{}
			for _, cond := range st.Conditions {
				got[cond.Type] = string(cond.Status) + "/" + cond.Reason
				if cond.ObservedGeneration != 3 {
					t.Errorf("%s: observedGeneration %d, want 3", cond.Type, cond.ObservedGeneration)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("conditions (-want +got):\n%s", diff)
			}
			if st.State != c.state {
				t.Errorf("state = %s, want %s", st.State, c.state)
			}
			drive.Partition(c.scope.volume).Status = st
			if again := statusOf(c.scope); !cmp.Equal(st, again) {
				t.Errorf("the same finding gives another status:\n%s", cmp.Diff(st, again))
			}
		})
	}
}

func TestARecordSurvivesAFailure(t *testing.T) {
	exported := statusOf(at(3, v1alpha1.NVMePartitionStatus{}, nil))
	st := statusOf(at(0, exported, fail(v1alpha1.ConditionClaimAuthorized, v1alpha1.ReasonDeviceMissing, reconcileutil.Poll)))
	st.Conditions, exported.Conditions, st.State, exported.State = nil, nil, "", ""
	if diff := cmp.Diff(exported, st); diff != "" {
		t.Errorf("what is recorded of the volume (-before +after):\n%s", diff)
	}
}

func TestLongMessagesAreBounded(t *testing.T) {
	st := statusOf(at(0, v1alpha1.NVMePartitionStatus{},
		fail(v1alpha1.ConditionProvisioned, v1alpha1.ReasonCarveFailed, reconcileutil.Backoff)))
	for _, c := range st.Conditions {
		if len(c.Message) > 32768 {
			t.Errorf("%s has a message of %d bytes, which the API refuses", c.Type, len(c.Message))
		}
	}
}
