package volume

import (
	"context"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// kind is what differs between NVMePartitions and Volumes, whatever their driver.
type kind interface {
	// validate returns storage.ErrUnsupported for a spec that this agent cannot serve.
	validate(v v1alpha1.Slice) error
	// authorize is the phase that checks whether the volume may use its drive or pool.
	authorize(ctx context.Context, s *scope) *reconcileutil.Failure
	// provisionRules and expandRules classify the errors of drivers that no common rule matches.
	provisionRules() []reconcileutil.Rule
	expandRules() []reconcileutil.Rule
	// expanded runs between an expansion and the status patch that reports it.
	expanded(ctx context.Context) error
	// record copies the scope's findings into v, a copy of the volume. Conditions are left alone.
	record(s *scope, v v1alpha1.Slice)
	// keepsData reports whether a deletion must leave the device alone.
	keepsData(v v1alpha1.Slice) bool
	// release removes the finalizer of a volume whose device is gone.
	release(ctx context.Context, v v1alpha1.Slice) error
}

// scope is what one reconcile found out about one volume. Phases write to it, and the status is
// computed from it.
type scope struct {
	// volume is as it was read; it is not modified.
	volume v1alpha1.Slice
	kind   kind
	driver storage.Driver
	// claim is set once it was found to own the volume's drive.
	claim *v1alpha1.ObjectReference
	// device has an ID once it was found or created, and a Path once it can be exported.
	device storage.Device
	// filesystem is the format record that the volume begins with, if it is a copy or was restored.
	filesystem *v1alpha1.FilesystemStatus
	// snapshots hold the volume; snapshotBytes is set once they were counted.
	snapshots     []v1alpha1.Snapshot
	snapshotBytes *int64
	// exported is set once the export was ensured.
	exported *export.Outcome
	// expansion and modification are set once they were attempted.
	expansion, modification *attempt
	// failure is why the reconcile ended early.
	failure *reconcileutil.Failure
}

// attempt is the outcome of a change without which the volume still serves. A nil failure is success.
type attempt struct{ failure *reconcileutil.Failure }

// firstFailure decides when the volume is reconciled again.
func (s *scope) firstFailure() *reconcileutil.Failure {
	first := s.failure
	for _, a := range []*attempt{s.modification, s.expansion} {
		// A change that only an administrator can help must not stop the retries of the other one.
		if a != nil && a.failure != nil && (first == nil || first.Retry == reconcileutil.Terminal) {
			first = a.failure
		}
	}
	return first
}

func (s *scope) snapshotNames() (names []string) {
	for i := range s.snapshots {
		names = append(names, s.snapshots[i].Name)
	}
	return slices.Sorted(slices.Values(names))
}

// wasExported reports whether the status has ever recorded an export.
func (s *scope) wasExported() bool { return len(s.volume.GetPortals()) > 0 || s.volume.GetNQN() != "" }

// place names the volume's drive or pool in messages.
func (s *scope) place() string { return model.StorageOf(s.volume).Medium() }

// tracedPlace is the attribute of spans: a drive's serial number, or the name of a pool.
func (s *scope) tracedPlace() string {
	if pool, _, found := strings.Cut(s.device.Name, "/"); found {
		return "pool " + pool
	}
	return model.StorageOf(s.volume).ID()
}

// phase is one step of a reconcile. A failure ends the reconcile.
type phase func(ctx context.Context, s *scope) *reconcileutil.Failure

func run(ctx context.Context, s *scope, phases ...phase) *reconcileutil.Failure {
	for _, p := range phases {
		if f := p(ctx, s); f != nil {
			return f
		}
	}
	return nil
}
