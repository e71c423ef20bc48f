package stack

import (
	"errors"
	"io/fs"
	"slices"
	"sync"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

// NFSStatistics returns those of the node's NFS mounts by the exported path; nfsstat.Read is one.
type NFSStatistics func() (map[string]metrics.IO, error)

func (read NFSStatistics) of(volume handle.Handle) ([]metrics.IO, error) {
	if read == nil {
		return nil, nil
	}
	all, err := read()
	if io, mounted := all[identity.ExportPath(layer.VolumeOf(volume).UID)]; mounted {
		return []metrics.IO{io}, nil
	}
	return nil, err
}

// Statistics returns what the kernel has counted for each staged volume and each of its replicas. It takes no volume's lock and
// sends no I/O, so it answers during an outage too. What cannot be read is logged and left out.
func (h *Host) Statistics() (all []metrics.IO) {
	records, failures := h.Records.List()
	var datasets NFSStatistics
	if h.NFSStatistics != nil {
		datasets = sync.OnceValues(h.NFSStatistics)
	}
	seen := map[string]bool{} // a deleted volume may still be staged beside a new one of its name
	for _, r := range records {
		volume, err := handle.Parse(r.VolumeHandle)
		name := volume.Name
		if volume.Shared { // the volume's own name has what its server does to it
			name = identity.NFSServerName(volume.Name, volume.UID)
		}
		var found []metrics.IO
		if err == nil && r.State == staging.Staged && !seen[name] {
			found, err = h.statisticsOf(volume, r, datasets)
		}
		if !errors.Is(err, fs.ErrNotExist) { // else its device was just removed
			failures = errors.Join(failures, err)
		}
		for _, io := range found {
			io.Volume, seen[name] = name, true
			all = append(all, io)
		}
	}
	if failures != nil {
		h.Log.Error(failures, "the statistics of some volumes cannot be read")
	}
	return all
}

func (h *Host) statisticsOf(volume handle.Handle, r staging.Record, datasets NFSStatistics) (found []metrics.IO, err error) {
	if r.Identity.NQN == "" && !r.Mirrored {
		return datasets.of(volume)
	}
	top, queues, err := h.mirrors.Devices(volume)
	if err == nil && !top.Works() && (r.Identity.NQN != "" || r.Relay.ID != "") {
		top, err = h.plainDevice(volume, r)
	}
	if err != nil || top.Name == "" {
		return nil, err
	}
	own, err := h.countRequestsOfPods(volume, top)
	if err != nil {
		return nil, err
	}
	for replica, queue := range queues {
		if io, err := h.count(queue); err == nil { // else the replica is just being given up
			io.Replica = replica
			found = append(found, io)
		}
	}
	return append(found, own), nil
}

// plainDevice returns the queue of a volume without a mirror, or else its namespace. It is zero if there is neither.
func (h *Host) plainDevice(volume handle.Handle, r staging.Record) (devmapper.Device, error) {
	queues, err := h.Mapper.List(link.PrefixOf(volume.UID))
	if i := slices.IndexFunc(queues, devmapper.Device.Works); i >= 0 {
		return queues[i], nil
	} else if err != nil || len(queues) > 0 || r.Identity.NQN == "" {
		return devmapper.Device{}, err
	}
	blocks, err := h.Initiator.Blocks(r.Identity.NQN)
	if len(blocks) == 0 {
		return devmapper.Device{}, err
	}
	return devmapper.Device{Name: blocks[0].Name, Number: blocks[0].Number}, nil
}

// countRequestsOfPods counts above the guard, which splits large requests. Only the link's device shows whether I/O is blocked.
func (h *Host) countRequestsOfPods(volume handle.Handle, linkDevice devmapper.Device) (metrics.IO, error) {
	top, err := h.guards().Top(volume.UID)
	if err != nil {
		return metrics.IO{}, err
	}
	if top.Name != "" {
		linkDevice.Number = top.Number
	}
	return h.count(linkDevice)
}

func (h *Host) count(d devmapper.Device) (metrics.IO, error) {
	a, err := h.Mapper.Activity(d.Number)
	return metrics.IO{
		Read:     metrics.Transfers{Operations: a.Reads, Bytes: a.BytesRead, Time: a.ReadTime},
		Write:    metrics.Transfers{Operations: a.Writes, Bytes: a.BytesWritten, Time: a.Waited - a.ReadTime},
		Discard:  metrics.Discards{Operations: a.Discards, Time: a.DiscardTime},
		InFlight: a.InFlight,
		Blocked:  d.FailedPaths == devmapper.Paths || d.Target == devmapper.Gate && d.FailedPaths > 0,
	}, err
}
