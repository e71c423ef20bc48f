package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// Placement is where a volume goes.
type Placement struct {
	model.Location
	// Claim is set for a drive, and Domain for a pool.
	Claim  v1alpha1.ObjectReference
	Domain v1alpha1.DomainName
}

// Apply writes the placement into the volume's spec.
func (p *Placement) Apply(s v1alpha1.Slice) {
	model.Place(s, func(to *model.Placement) { to.Location, to.Claim, to.Domain = p.Location, p.Claim.DeepCopy(), p.Domain })
}

// Attempt is what to do with an unplaced volume. It is empty if the caller has to wait for a Change.
type Attempt struct {
	// Placement is reserved, and is to be written.
	Placement *Placement
	// Refusal says why nothing can hold the volume.
	Refusal string
}

// Place advances an unplaced volume by one step. The first call makes a decision, which counts in this
// process at once and appears in Change.Reserve. When its reservation is written the volume appears in
// Change.Decide, and the next call returns the placement. The snapshot is the volume's source, or nil.
func (l *Ledger) Place(s v1alpha1.Slice, snapshot *v1alpha1.Snapshot) (attempt Attempt) {
	l.apply(func() {
		v, want := l.watch(s), holdOf(s)
		switch {
		case v.placed != nil, v.decided != nil, v.sent != "" && v.sent == s.GetResourceVersion():
		case len(v.reserved) > 0:
			attempt = carryOut(v.reserved[0], want)
		default:
			want.volume = v
			if model.IsSeed(s) {
				attempt.Placement, attempt.Refusal = l.besideSource(s, snapshot)
			} else {
				attempt.Refusal = l.decide(s, snapshot, want)
			}
			if attempt.Refusal == "" {
				delete(l.waiting, v.ref.UID)
			} else {
				l.waiting[v.ref.UID] = v
			}
		}
	})
	return attempt
}

// carryOut turns a reservation into a placement. The reservation of a volume that exists is never undone,
// because the manager that wrote it may be about to place the volume.
func carryOut(reservation, want *hold) (attempt Attempt) {
	want.at = reservation.at
	if size := reservation.account.charge(want); size > reservation.Size {
		return Attempt{Refusal: fmt.Sprintf("%s is reserved for it with %d bytes, and it asks for %d now", want.at.Medium(), reservation.Size, size)}
	}
	attempt.Placement, attempt.Refusal = reservation.account.placement(reservation)
	return attempt
}

// besideSource places a seed. Nothing is written to one, so it needs no reservation, and its drive or pool
// may be full, cordoned or evacuated.
func (l *Ledger) besideSource(s v1alpha1.Slice, snapshot *v1alpha1.Snapshot) (*Placement, string) {
	at, err := l.source(s, snapshot)
	if at == nil {
		return nil, cmp.Or(err, errors.New("it has no source")).Error()
	}
	n := l.nodeNamed(at.Node)
	refusal := eligibility.Transport(n.Transports, s.GetTransport())
	if !n.Domains.Meet(model.StorageOf(s).Topology) {
		refusal = scheduler.OutsideTopology
	}
	for _, a := range l.medium(*at).accounts {
		for _, c := range a.candidates {
			if refusal == "" && c.Location == *at && c.Refusal != eligibility.DriveUnavailable && c.Refusal != eligibility.PoolNotReady {
				return a.placement(&hold{at: *at})
			}
		}
	}
	return nil, fmt.Sprintf("the source on %s of node %s cannot be read: %s", at.Medium(), at.Node, cmp.Or(refusal, "not available"))
}

// decide asks the scheduler, and records its decision or returns why there is none.
func (l *Ledger) decide(s v1alpha1.Slice, snapshot *v1alpha1.Snapshot, h *hold) (refusal string) {
	r, err := l.request(s, h)
	if err == nil {
		r.Source, err = l.source(s, snapshot)
	}
	if err != nil {
		return err.Error()
	}
	l.addGroups(r, h.volume)
	chosen := scheduler.Decide(r, l.snapshot)
	if chosen == nil {
		return scheduler.Message(r, scheduler.Explain(r, l.snapshot))
	}
	accounts := l.medium(chosen.Location).accounts
	a := accounts[slices.IndexFunc(accounts, func(a *account) bool { return slices.Contains(a.candidates, chosen) })]
	if d, ok := chosen.Store.(*scheduler.Drive); ok {
		h.claim = d.Claim.UID
	}
	if a.decided == nil {
		a.decided = map[types.UID]*hold{}
	}
	h.at, h.account = chosen.Location, a
	h.decided, a.decided[h.ref.UID] = h, h
	l.refresh(a)
	return ""
}

func (l *Ledger) request(s v1alpha1.Slice, h *hold) (*scheduler.Request, error) {
	rules, stored := v1alpha1.PlacementOf(s), model.StorageOf(s)
	spec := scheduler.ClassSpec{
		Kind: h.ref.Kind, Target: h.Backend, VolumeManager: h.VolumeManager, Transport: s.GetTransport(), Thin: h.thin, Pool: stored.PoolName,
		NodeSelector: rules.NodeSelector, DriveSelector: rules.DriveSelector, FailureDomain: rules.FailureDomain, Spread: rules.Spread,
	}
	if text := s.GetAnnotations()[v1alpha1.BlockSizeAnnotation]; text != "" {
		spec.MaxBlockSize, _ = strconv.ParseInt(text, 10, 64)
	}
	if s.IsImported() {
		return nil, fmt.Errorf("a volume of provenance %s is not placed: it names its pool", v1alpha1.ProvenanceImported)
	}
	class, err := scheduler.NewClass(spec)
	if err != nil {
		return nil, fmt.Errorf("spec.placement: %w", err)
	}
	return &scheduler.Request{
		Class: class, Now: l.options.Clock(), Size: h.Size, Topology: ptr.Deref(stored.Topology, v1alpha1.TopologyRequirement{}), PreferredNode: rules.PreferredNode,
		Destination: s.GetAnnotations()[v1alpha1.DestinationAnnotation],
	}, nil
}

// source is where the original of a copy is; nil for a volume that begins empty.
func (l *Ledger) source(s v1alpha1.Slice, snapshot *v1alpha1.Snapshot) (*model.Location, error) {
	kind, from := s.GetReference().Kind, s.GetSource()
	switch of := from.Snapshot; {
	case of == nil:
	case snapshot == nil || v1alpha1.OriginalUID(snapshot) != of.UID:
		return nil, fmt.Errorf("there is no Snapshot %s with UID %s", of.Name, of.UID)
	case kind == v1alpha1.KindNVMePartition:
		from.Volume = &snapshot.Spec.Source // which stays as long as its snapshots
	case snapshot.Status.PoolGUID == "":
		return nil, fmt.Errorf("the Snapshot %s is not taken yet", of.Name)
	default:
		return &model.Location{Node: snapshot.Spec.NodeName, Pool: snapshot.Status.PoolGUID}, nil
	}
	if from.Volume == nil {
		return nil, nil
	}
	if from.Volume.Kind != kind {
		return nil, fmt.Errorf("the source is %s %s, and its copy must be of the same kind", from.Volume.Kind, from.Volume.Name)
	}
	if at := l.locate(from.Volume.UID); at != nil {
		return at, nil
	}
	return nil, fmt.Errorf("source %s %s with UID %s is not placed", kind, from.Volume.Name, from.Volume.UID)
}

// Sent records that the API server took the placement of a volume that had this resourceVersion. There is
// nothing to do for it until the watch shows that.
func (l *Ledger) Sent(uid types.UID, version string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if v := l.volumes[uid]; v != nil && v.placed == nil {
		v.sent = version
	}
}

// Waiting lists the volumes that were refused, in the order of their names.
func (l *Ledger) Waiting() (refs []v1alpha1.VolumeReference) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, v := range l.waiting {
		refs = append(refs, v.ref)
	}
	slices.SortFunc(refs, func(a, b v1alpha1.VolumeReference) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return refs
}
