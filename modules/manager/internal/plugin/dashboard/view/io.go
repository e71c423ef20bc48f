package view

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

// reasonIOWaiting is that of a volume which top shows as Waiting.
const reasonIOWaiting = "IOWaiting"

// addIO gives each volume what the nodes have measured.
func addIO(volumes []*Volume, names top.Names, loads []top.Volume) {
	byVolume := map[string][]top.Volume{}
	for _, load := range names.GroupClients(loads) {
		// Describe changes the replicas, which the caller's loads share.
		load.Replicas = slices.Clone(load.Replicas)
		names.Describe(&load)
		byVolume[load.Name] = append(byVolume[load.Name], load)
	}
	for _, v := range volumes {
		v.addLoads(byVolume[v.Name])
	}
}

func (v *Volume) addLoads(measured []top.Volume) {
	slices.SortFunc(measured, func(a, b top.Volume) int { return cmp.Compare(a.Node, b.Node) })
	v.details.Loads = measured
	var loads []top.Load
	for _, m := range measured {
		// The load of a second node is part of its holder's. A shared volume whose server was not read has no node.
		if m.Via == "" && m.Node != "" {
			loads = append(loads, m.Load)
		}
		if m.Waiting && v.Level != Broken {
			v.Health = waitingHealth(v.Health, m.Node)
		}
	}
	v.IO = sum(loads)
}

// waitingHealth keeps what else is known of the volume, which is often the cause.
func waitingHealth(known Health, node string) Health {
	message := "I/O on node " + node + " waits: the volume has no path, or ends none of its requests"
	if known.Message != "" {
		message += "; " + known.Message
	}
	return Health{Level: Broken, Reason: reasonIOWaiting, Message: message, Command: cmp.Or(known.Command, "kubectl distort top")}
}

// sum returns nil without loads.
func sum(loads []top.Load) *top.Load {
	if len(loads) == 0 {
		return nil
	}
	total := &top.Load{}
	for _, load := range loads {
		total.Read = addRates(total.Read, load.Read)
		total.Write = addRates(total.Write, load.Write)
		total.DiscardsPerSecond += load.DiscardsPerSecond
		total.InFlight += load.InFlight
		total.Waiting = total.Waiting || load.Waiting
		total.Limited = total.Limited || load.Limited
	}
	return total
}

// addRates weighs the latencies by their operations.
func addRates(a, b top.Rates) top.Rates {
	total := top.Rates{OperationsPerSecond: a.OperationsPerSecond + b.OperationsPerSecond, BytesPerSecond: a.BytesPerSecond + b.BytesPerSecond}
	if total.OperationsPerSecond > 0 {
		total.LatencySeconds = (a.LatencySeconds*a.OperationsPerSecond + b.LatencySeconds*b.OperationsPerSecond) / total.OperationsPerSecond
	}
	return total
}
