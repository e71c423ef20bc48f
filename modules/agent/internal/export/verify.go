package export

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Verification is one comparison of all exports of this node with what they
// should be.
type Verification struct {
	// Broken has what differs, by the UID of the volume.
	Broken map[types.UID][]string
	// Orphans are exports with a name of DISTORT's that belong to no volume of this
	// node, other exports of a claimed drive, and hosts that are connected to a volume
	// which does not admit them. They are never touched.
	Orphans []string
	// Unseen says what could not be checked on this node.
	Unseen string
	// Sessions counts the connected hosts by the name of the volume, where the target shows them.
	Sessions map[string]int
}

// Verifier compares the exports of this node in bulk: one read of each backend,
// and what Driver.Scan reads, whatever the number of volumes.
type Verifier struct {
	exporter *Exporter
	drivers  storage.Registry
}

// NewVerifier returns a Verifier of what these two made.
func NewVerifier(e *Exporter, d storage.Registry) *Verifier {
	return &Verifier{exporter: e, drivers: d}
}

// Verify compares these volumes. Those that this process has not exported yet, or exports or
// removes after their target was read, are left to their own reconciliation.
func (v *Verifier) Verify(ctx context.Context, all []v1alpha1.Slice) (Verification, error) {
	turn := v.exporter.turns.Load()
	observed := map[v1alpha1.TargetBackend]Observation{}
	out := Verification{Broken: map[types.UID][]string{}, Sessions: map[string]int{}}
	var unseen []string
	unread := map[v1alpha1.TargetBackend]error{}
	for name, backend := range v.exporter.backends {
		o, err := backend.Observe(ctx)
		if err != nil {
			// A target that is down is no reason not to check the others.
			unread[name] = err
			unseen = append(unseen, fmt.Sprintf("the exports of backend %s cannot be read", name))
			continue
		}
		observed[name] = o
	}
	now, err := v.read(ctx)
	if err != nil {
		return Verification{}, err
	}
	// The export of a volume that was created meanwhile is no orphan.
	var uids []types.UID
	for _, s := range slices.AppendSeq(slices.Clip(all), maps.Values(now.volumes)) {
		uids = append(uids, v1alpha1.OriginalUID(s))
	}
	for _, o := range observed {
		foreign, err := v.foreign(ctx, o.Foreign())
		if err != nil {
			return Verification{}, err
		}
		out.Orphans = append(append(out.Orphans, o.Orphans(uids)...), foreign...)
		if text := o.Unseen(); text != "" {
			unseen = append(unseen, text)
		}
	}
	slices.Sort(unseen)
	out.Unseen = strings.Join(unseen, "; ")
	for _, s := range all {
		last, ok := v.exporter.last(v1alpha1.OriginalUID(s))
		o, name := observed[s.GetTargetBackend()], s.GetTargetBackend()
		if !ok || v1alpha1.Deleting(s) {
			continue
		}
		if o == nil {
			if err := unread[name]; err != nil {
				out.Broken[v1alpha1.OriginalUID(s)] = []string{err.Error()}
			}
			continue
		}
		if count, shown := o.Sessions(v1alpha1.OriginalUID(s)); shown {
			out.Sessions[s.GetName()] = count
		}
		differences, guests, err := v.differences(ctx, s, last, o, now)
		if err != nil {
			differences = []string{err.Error()}
		}
		if len(differences) > 0 && !v.exporter.changedAfter(v1alpha1.OriginalUID(s), turn) {
			out.Broken[v1alpha1.OriginalUID(s)] = differences
		}
		out.Orphans = append(out.Orphans, guests...)
	}
	slices.Sort(out.Orphans)
	return out, nil
}

// sources are what all exports are derived from.
type sources struct {
	// volumes are by the UID of their object, attachments by the one that they refer to.
	volumes     map[types.UID]v1alpha1.Slice
	attachments map[types.UID][]v1alpha1.NVMeVolumeAttachment
	device      func(v1alpha1.Slice) (string, error)
	portals     Portals
}

// read lists each kind once, because every request to the cache has a fixed cost.
func (v *Verifier) read(ctx context.Context) (sources, error) {
	all, err := objects.Volumes(ctx, v.exporter.cache)
	if err != nil {
		return sources{}, err
	}
	now := sources{volumes: make(map[types.UID]v1alpha1.Slice, len(all)), device: v.drivers.Scan(ctx), portals: readOnce(v.exporter.portals)}
	for _, s := range all {
		now.volumes[s.GetUID()] = s
	}
	now.attachments, err = objects.AttachmentsByVolume(ctx, v.exporter.cache)
	return now, err
}

func (v *Verifier) differences(ctx context.Context, s v1alpha1.Slice, last Volume, o Observation, now sources) (out, guests []string, err error) {
	path, err := now.device(s)
	if err != nil {
		return nil, nil, err
	}
	want, err := v.exporter.derive(ctx, s, now.volumes[s.GetUID()], now.attachments[v1alpha1.OriginalUID(s)], path, now.portals)
	if err != nil {
		return nil, nil, err
	}
	if !slices.Equal(want.Portals, last.Portals) {
		out = append(out, fmt.Sprintf("portals of the node: want %s, exported on %s", portals(want.Portals), portals(last.Portals)))
	}
	differences, err := o.Differences(want)
	return append(out, differences...), o.Guests(want), err
}

func portals(list []v1alpha1.Portal) string {
	var out []string
	for _, p := range list {
		out = append(out, fmt.Sprintf("%s %s %d", p.Transport, p.Address, p.Port))
	}
	return "[" + strings.Join(out, ", ") + "]"
}
