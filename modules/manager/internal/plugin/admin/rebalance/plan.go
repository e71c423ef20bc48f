package rebalance

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
)

// Wish is what an administrator asks for. From and To are a node, a serial number or a pool's GUID; empty means all.
type Wish struct {
	From, To string
	// Threshold is by how many percentage points a drive or pool must be fuller than another for volumes to move.
	Threshold int
}

// Place is a drive or a pool.
type Place struct {
	Node string `json:"node"`
	// Kind is drive or pool, and ID its serial number or GUID.
	Kind string `json:"kind"`
	ID   string `json:"id"`
}

func placeOf(l model.Location) Place { return Place{l.Node, l.Noun(), l.ID()} }

func (p Place) is(l model.Location) bool { return p == placeOf(l) }

// String is "node/ID".
func (p Place) String() string { return p.Node + "/" + p.ID }

// Replica is a volume, or one replica of it.
type Replica struct {
	// Volume is what kubectl distort migrate takes, and Name that of the NVMePartition or Volume.
	Volume string `json:"volume"`
	Name   string `json:"name"`
	Claim  string `json:"claim,omitempty"`
	Bytes  int64  `json:"bytes"`
	From   Place  `json:"from"`
}

func replicaOf(s v1alpha1.Slice) Replica {
	return Replica{
		Volume: model.HandleOf(s).Name, Name: s.GetName(), Claim: s.GetAnnotations()[v1alpha1.RequestedByAnnotation],
		Bytes: s.GetActualSize(), From: placeOf(model.StorageOf(s).Location),
	}
}

// Move is one migration.
type Move struct {
	Replica
	To Place `json:"to"`
	// GetsMirror is true if the volume has no VolumeMirror yet.
	GetsMirror bool `json:"getsMirror,omitempty"`
}

// Skipped is a replica that stays on a drive or pool which is too full.
type Skipped struct {
	Replica
	Reason string `json:"reason"`
}

// Fill is how full a drive or pool is before and after the moves, in percent.
type Fill struct {
	Place
	Before int `json:"percentBefore"`
	After  int `json:"percentAfter"`
}

// Plan has the moves in the order in which they begin.
type Plan struct {
	Stores  []Fill    `json:"stores"`
	Moves   []Move    `json:"moves"`
	Skipped []Skipped `json:"skipped"`
	// Migrating is how many volumes are being migrated already. The plan takes those migrations for done.
	Migrating int `json:"migrating"`
}

// Reasons against a store that could hold the volume.
const (
	overshoots scheduler.Reason = "would become too full"
	formerHome scheduler.Reason = "where it came from"
)

func percent(u ledger.Usage) float64 { return 100 * float64(u.Used) / float64(max(1, u.Total)) }

// planner makes one Plan.
type planner struct {
	*view
	Wish
	plan *Plan
	// left has the places that each replica has left. It never returns to one, so planning ends.
	left map[string][]model.Location
}

// Plan changes nothing. It ends when no further move helps, so a plan that was carried out is followed by an empty one.
func (c Cluster) Plan(ctx context.Context, w Wish) (*Plan, error) {
	if w.Threshold < 1 || w.Threshold > 99 {
		return nil, fmt.Errorf("--threshold %d: must be from 1 to 99 percentage points", w.Threshold)
	}
	v, err := c.read(ctx)
	if err != nil {
		return nil, err
	}
	for _, flag := range [][2]string{{"from", w.From}, {"to", w.To}} {
		if _, known := v.store(func(l model.Location) bool { return l.Is(flag[1]) }); !known && flag[1] != "" {
			return nil, fmt.Errorf("--%s %q: must be a storage node, a claimed drive's serial number or a pool's GUID; see kubectl distort capacity", flag[0], flag[1])
		}
	}
	p := &planner{view: v, Wish: w, plan: &Plan{Stores: []Fill{}, Moves: []Move{}}, left: map[string][]model.Location{}}
	for i := range v.Mirrors {
		if migrating(&v.Mirrors[i]) {
			p.plan.Migrating++
		}
	}
	v.finishMigrations()
	before := v.stores
	for p.round() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
	}
	for _, s := range before {
		after, _ := v.storeAt(s.Location)
		p.plan.Stores = append(p.plan.Stores, Fill{placeOf(s.Location), int(percent(s.Usage)), int(percent(after.Usage))})
	}
	return p.plan, nil
}

// round tries each replica once, always the largest one of the fullest store, and reports whether any has moved.
func (p *planner) round() (moved bool) {
	untried := map[model.Location][]v1alpha1.Slice{}
	for _, s := range p.Volumes {
		at := p.location(s)
		if _, known := p.storeAt(at); known && s.IsCarved() && !p.leaves(s) && (p.From == "" || at.Is(p.From)) {
			untried[at] = append(untried[at], s)
		}
	}
	for list := range maps.Values(untried) {
		slices.SortFunc(list, func(a, b v1alpha1.Slice) int {
			return cmp.Or(cmp.Compare(b.GetActualSize(), a.GetActualSize()), cmp.Compare(a.GetName(), b.GetName()))
		})
	}
	p.plan.Skipped = []Skipped{}
	for {
		sources := slices.DeleteFunc(slices.Clone(p.stores), func(s ledger.Store) bool { return len(untried[s.Location]) == 0 })
		if len(sources) == 0 {
			return moved
		}
		from := slices.MaxFunc(sources, func(a, b ledger.Store) int { return cmp.Compare(percent(a.Usage), percent(b.Usage)) })
		s := untried[from.Location][0]
		untried[from.Location] = untried[from.Location][1:]
		emptier := p.emptier(from)
		if len(emptier) == 0 {
			continue
		}
		reason := p.relocate(s, from, emptier)
		moved = moved || reason == ""
		if reason != "" && p.left[s.GetName()] == nil {
			p.plan.Skipped = append(p.plan.Skipped, Skipped{replicaOf(s), reason})
		}
	}
}

// emptier are the stores of the same kind that are emptier by more than the threshold.
func (p *planner) emptier(from ledger.Store) []ledger.Store {
	return slices.DeleteFunc(slices.Clone(p.stores), func(to ledger.Store) bool {
		return to.Kind() != from.Kind() || p.To != "" && !to.Is(p.To) || percent(from.Usage)-percent(to.Usage) <= float64(p.Threshold)
	})
}

// relocate moves a replica to the store that is emptiest afterwards, or says why it stays.
func (p *planner) relocate(s v1alpha1.Slice, from ledger.Store, emptier []ledger.Store) (reason string) {
	if obstacle := p.obstacle(s, from); obstacle != "" {
		return obstacle
	}
	trial, err := p.try(s)
	if err != nil {
		return err.Error()
	}
	// A destination stays below what the source has with half of the replica. Each move then lowers the sum
	// of the squares of the fills, and none merely turns the difference around.
	limit := percent(ledger.Usage{Used: from.Used - trial.Frees(from)/2, Total: from.Total})
	refuses := p.refusals(s, trial, from)
	var fitting []ledger.Store
	var rejected []scheduler.Rejection
	for _, to := range emptier {
		why := refuses(to)
		switch {
		case why != "":
		case percent(trial.After(to)) > limit:
			why = overshoots
		case slices.Contains(p.left[s.GetName()], to.Location):
			why = formerHome
		default:
			fitting = append(fitting, to)
			continue
		}
		rejected = append(rejected, scheduler.Rejection{Candidate: to.Candidate, Reason: why})
	}
	if len(fitting) == 0 {
		return scheduler.Message(trial.Request, rejected)
	}
	to := slices.MinFunc(fitting, func(a, b ledger.Store) int { return cmp.Compare(percent(trial.After(a)), percent(trial.After(b))) })
	p.left[s.GetName()] = append(p.left[s.GetName()], from.Location)
	p.move(s, trial, to.Location)
	// One that moves on is copied only once, when its last destination is ready for it.
	p.plan.Moves = slices.DeleteFunc(p.plan.Moves, func(m Move) bool { return m.Name == s.GetName() })
	p.plan.Moves = append(p.plan.Moves, Move{Replica: replicaOf(s), To: placeOf(to.Location), GetsMirror: p.mirrorOf(s) == nil})
	return ""
}
