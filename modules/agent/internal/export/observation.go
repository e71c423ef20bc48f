package export

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/nvmeof"
)

// observation is all subsystems of a target.
type observation struct {
	// ours are by the NQN of their volume, and then by their own.
	ours    map[string]map[string]nvmeof.State
	foreign []nvmeof.State
	// hidesHosts: the target does not show who is connected.
	hidesHosts bool
	local      local.Observation
}

func observationOf(states []nvmeof.State) observation {
	o := observation{ours: map[string]map[string]nvmeof.State{}}
	for _, s := range states {
		o.hidesHosts = o.hidesHosts || s.ConnectedHosts == nil
		volume, ours := identity.VolumeNQNOf(s.NQN)
		if !ours {
			o.foreign = append(o.foreign, s)
			continue
		}
		if o.ours[volume] == nil {
			o.ours[volume] = map[string]nvmeof.State{}
		}
		o.ours[volume][s.NQN] = s
	}
	return o
}

func (o observation) Differences(v Volume) ([]string, error) {
	wanted, err := subsystems(v)
	if err != nil {
		return nil, err
	}
	have := o.ours[nqn(v.UID)]
	out := o.local.Differences(v.UID, v.servedLocalHost(), v.DevicePath)
	for _, want := range wanted {
		state, exists := have[want.NQN]
		if !exists {
			out = append(out, "there is no subsystem "+want.NQN)
			continue
		}
		want.Listeners = keep(want.Listeners, v.Former, v.TLS, state)
		for _, d := range nvmeof.Diff(want, state) {
			out = append(out, d.String())
		}
	}
	for name := range have {
		if !slices.ContainsFunc(wanted, func(s nvmeof.Subsystem) bool { return s.NQN == name }) {
			out = append(out, "no attachment has subsystem "+name)
		}
	}
	return out, nil
}

func (o observation) Serving(v Volume) bool {
	wanted, err := subsystems(v)
	return err == nil && !slices.ContainsFunc(wanted, func(want nvmeof.Subsystem) bool {
		return len(keep(nil, v.Portals, v.TLS, o.ours[nqn(v.UID)][want.NQN])) < len(want.Listeners)
	})
}

func (o observation) Device(volume types.UID) (path string, standby bool) {
	for _, ns := range o.ours[nqn(volume)][nqn(volume)].Namespaces {
		if ns.NSID == identity.NSID && ns.Enabled {
			return ns.DevicePath, ns.Inaccessible
		}
	}
	return "", false
}

func (o observation) Sessions(volume types.UID) (count int, shown bool) {
	for _, state := range o.ours[nqn(volume)] {
		count, shown = count+len(state.ConnectedHosts), shown || state.ConnectedHosts != nil
	}
	return count, shown
}

func (o observation) Orphans(volumes []types.UID) []string {
	known := map[string]bool{}
	for _, v := range volumes {
		known[nqn(v)] = true
	}
	var out []string
	for volume, all := range o.ours {
		for name := range all {
			if !known[volume] {
				out = append(out, name)
			}
		}
	}
	return out
}

func (o observation) Foreign() map[string][]string {
	out := map[string][]string{}
	for _, state := range o.foreign {
		for _, ns := range state.Namespaces {
			out[state.NQN] = append(out[state.NQN], ns.DevicePath)
		}
	}
	return out
}

func (o observation) Unseen() string {
	if o.hidesHosts {
		return "live controllers are not observable on this kernel"
	}
	return ""
}

func (o observation) Guests(v Volume) []string {
	var out []string
	for name, state := range o.ours[nqn(v.UID)] {
		for _, host := range state.ConnectedHosts {
			if !slices.Contains(v.Hosts, host) {
				out = append(out, fmt.Sprintf("host %s connected to %s", host, name))
			}
		}
	}
	return out
}
