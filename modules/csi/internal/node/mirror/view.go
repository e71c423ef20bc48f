package mirror

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
)

// View is what the layers above see of a mirror.
type View struct {
	// Top is the device that pods use; zero if there is none that works.
	Top devmapper.Device
	// Ended: there is no such device, but one that was taken down.
	Ended bool
	// Away is why I/O waits now.
	Away error
	// Degraded: a replica is missing.
	Degraded bool
}

// stateOf is nil for a volume of which nothing is set up.
func (m *Mirrors) stateOf(h handle.Handle) *state {
	m.mu.Lock()
	defer m.mu.Unlock()
	if v := m.volumes[h]; v != nil {
		return v.state.Load()
	}
	return nil
}

// Observe sends no I/O, and cannot hang.
func (m *Mirrors) Observe(h handle.Handle) (view View, err error) {
	s := m.stateOf(h)
	all, err := m.Mapper.List(prefixOf(h.UID))
	for _, d := range all {
		if s.open() && d.Name == s.Top && d.Target != "" && d.Target != devmapper.Dead {
			view.Top = d
		}
	}
	if err != nil || view.Top.Name == "" {
		view.Away = fmt.Errorf("%w: the volume has no mirror on this node", ErrAway)
		view.Ended = slices.ContainsFunc(all, func(d devmapper.Device) bool { return isTop(d) && d.Target == devmapper.Dead })
		return view, err
	}
	if view.Degraded, view.Away = !s.Complete, s.tooFew(); view.Away == nil && len(s.Dropped) > 0 {
		view.Away = fmt.Errorf("%w: replica %s is being given up", ErrAway, s.Dropped[0].Name)
	}
	for _, leg := range s.Members {
		link, err := m.Links.Observe(leg)
		if err != nil {
			return view, err
		}
		if view.Away == nil && link.Away != nil {
			view.Away = fmt.Errorf("%w: replica %s: %s", ErrAway, leg.Name, link.Away.Error())
		}
	}
	return view, nil
}

// Idle reports whether this node has and holds no mirror.
func (m *Mirrors) Idle() bool {
	held := m.Objects.Held()
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.volumes)+len(held) == 0
}

// Symptoms returns a text for each mirror that this node has or holds. It changes whenever Repair may have work.
// ofLeg returns those of a leg's link.
func (m *Mirrors) Symptoms(ofLeg func(Leg) string) (map[handle.Handle]string, error) {
	found := map[handle.Handle]string{}
	for h, o := range m.Objects.Held() {
		found[h] = "version " + o.ResourceVersion
	}
	m.mu.Lock()
	volumes := slices.Collect(maps.Values(m.volumes))
	m.mu.Unlock()
	if len(volumes) == 0 {
		return found, nil
	}
	all, err := m.Mapper.List(Prefix)
	for _, v := range volumes {
		s := v.state.Load()
		if s == nil {
			continue
		}
		symptoms := []string{found[v.Handle], fmt.Sprint(s.Generation, len(s.Dropped), len(s.Unused))}
		for _, leg := range s.legs() {
			symptoms = append(symptoms, ofLeg(leg))
		}
		for _, d := range all {
			if strings.HasPrefix(d.Name, s.Top) && d.Target == devmapper.Mirror {
				if symptoms = append(symptoms, fmt.Sprint(d.Failed)); s.Joining != nil && s.Joining.Copying {
					symptoms = append(symptoms, fmt.Sprint(100*d.Equal/max(1, d.Regions)))
				}
			}
		}
		if j := v.job.Load(); j != nil {
			symptoms = append(symptoms, fmt.Sprint(j.ended(), 100*j.offset.Load()/max(1, s.Size)))
		}
		found[v.Handle] = strings.Join(symptoms, "; ")
	}
	return found, err
}

// ReportFailure has an event on the claim say why a stack has failed. A former holder reports nothing,
// nor does one that has closed the volume in order.
func (m *Mirrors) ReportFailure(ctx context.Context, h handle.Handle, holder, message string) error {
	return retryConflicts(func() error {
		o, err := m.Objects.Get(ctx, h)
		if err != nil || !m.heldBy(o, holder) || !o.Status.Open {
			return err
		}
		o.Status.LastStageFailure = &v1alpha1.StageFailure{Message: clip(message, v1alpha1.MaxStageFailure), Time: metav1.Now()}
		return m.Objects.Update(ctx, o)
	})
}
