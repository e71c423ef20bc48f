package top

import (
	"cmp"
	"slices"
	"time"
)

// Rates are those of reads or of writes.
type Rates struct {
	OperationsPerSecond float64 `json:"operationsPerSecond"`
	BytesPerSecond      float64 `json:"bytesPerSecond"`
	// LatencySeconds is the mean, and 0 without operations.
	LatencySeconds float64 `json:"latencySeconds"`
}

// Load is the I/O of a device between two samples.
type Load struct {
	Read     Rates `json:"read"`
	Write    Rates `json:"write"`
	InFlight int64 `json:"inFlight"`
	// DiscardsPerSecond is absent without discards. A node plugin before 0.3.0 does not count them.
	DiscardsPerSecond float64 `json:"discardsPerSecond,omitempty"`
	// Waiting: the device has no path, or it has had requests all the time and has ended none.
	Waiting bool `json:"waiting"`
	// Limited: it runs near a limit of its node, or waits for one. The requests that wait for that are in neither InFlight nor the latencies.
	Limited bool `json:"limited,omitempty"`
}

// Volume is the load of one on one node.
type Volume struct {
	// Claim is "namespace/name" of the PersistentVolumeClaim; absent without one.
	Claim string `json:"claim,omitempty"`
	Name  string `json:"name"`
	Node  string `json:"node"`
	Load
	Replicas []Replica `json:"replicas,omitempty"`
	// Clients are those of a shared volume. Node and Load are then those of its NFS server.
	Clients []Client `json:"clients,omitempty"`
	// Via is the holder through which Node uses a replicated volume as its second node. The holder's Load includes this one.
	Via string `json:"via,omitempty"`
}

// Client is the load that a node puts on an NFS server.
type Client struct {
	Node string `json:"node"`
	Load
}

// Replica is the load that a mirror puts on one.
type Replica struct {
	Name string `json:"name"`
	// Node is its storage node. It is absent, like State, if the VolumeMirror does not list the replica.
	Node  string `json:"node,omitempty"`
	State string `json:"state,omitempty"`
	Load
}

// Between returns the volumes that are in both samples of a node.
func Between(node string, before, now Sample) (all []Volume) {
	replicas := map[string][]Replica{}
	for d, c := range now.devices {
		was := before.devices[d]
		if was == nil {
			continue
		}
		if load := c.since(was, now.Time.Sub(before.Time)); d.replica == "" {
			all = append(all, Volume{Name: d.volume, Node: node, Load: load})
		} else {
			replicas[d.volume] = append(replicas[d.volume], Replica{Name: d.replica, Load: load})
		}
	}
	for i := range all {
		all[i].Replicas = replicas[all[i].Name]
	}
	return all
}

func (c *counters) since(was *counters, elapsed time.Duration) Load {
	l := Load{Read: c.read.since(was.read, elapsed), Write: c.write.since(was.write, elapsed), InFlight: int64(c.inFlight)}
	l.DiscardsPerSecond = c.discard.since(was.discard, elapsed).OperationsPerSecond
	hadRequests := c.inFlight > 0 && was.inFlight > 0
	stalled := hadRequests && !c.progressedSince(was)
	l.Waiting = c.blocked > 0 || stalled
	// The kernel holds a request until the limit admits all of it, and the page cache sends requests of many MiB.
	held := c.writeback > 0 && was.writeback > 0 && !l.Waiting && c.inFlight == 0
	l.Limited = held || c.read.limits(l.Read) || c.write.limits(l.Write)
	return l
}

// progressedSince reports whether a request of any kind has ended.
func (c *counters) progressedSince(was *counters) bool {
	return c.read.progressedSince(was.read) || c.write.progressedSince(was.write) || c.discard.progressedSince(was.discard)
}

// progressedSince also compares the latencies. Linux before 6.3 counts all parts of a large request when they begin, so
// only their latencies show that they end.
func (t transfers) progressedSince(was transfers) bool {
	return t.operations != was.operations || t.seconds != was.seconds
}

// limits reports whether a rate is near its limit. The kernel admits whole requests ten times a second, so large ones stay well below it.
func (t transfers) limits(r Rates) bool {
	const near = 0.6
	return t.maxOperations > 0 && r.OperationsPerSecond >= near*t.maxOperations || t.maxBytes > 0 && r.BytesPerSecond >= near*t.maxBytes
}

func (t transfers) since(was transfers, elapsed time.Duration) Rates {
	if t.operations < was.operations || t.bytes < was.bytes || t.seconds < was.seconds {
		was = transfers{} // it is a new device
	}
	operations := t.operations - was.operations
	if operations == 0 || elapsed <= 0 {
		return Rates{}
	}
	return Rates{operations / elapsed.Seconds(), (t.bytes - was.bytes) / elapsed.Seconds(), (t.seconds - was.seconds) / operations}
}

func (l Load) operations() float64 { return l.Read.OperationsPerSecond + l.Write.OperationsPerSecond }

// Orders are the figures that volumes can be sorted by.
var Orders = map[string]func(Load) float64{
	"iops":      Load.operations,
	"bandwidth": func(l Load) float64 { return l.Read.BytesPerSecond + l.Write.BytesPerSecond },
	"latency":   func(l Load) float64 { return max(l.Read.LatencySeconds, l.Write.LatencySeconds) },
}

// Sort puts the volumes first whose I/O waits, and then those with the highest figure.
func Sort(all []Volume, figure func(Load) float64) {
	slices.SortFunc(all, func(a, b Volume) int {
		if a.Waiting && !b.Waiting {
			return -1
		} else if b.Waiting && !a.Waiting {
			return 1
		}
		return cmp.Or(cmp.Compare(figure(b.Load), figure(a.Load)), cmp.Compare(a.Claim, b.Claim), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
	})
}
