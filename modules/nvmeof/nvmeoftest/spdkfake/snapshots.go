package spdkfake

import "slices"

func lvolSnapshot(x *call) {
	var in struct {
		Origin string `json:"lvol_name"`
		Name   string `json:"snapshot_name"`
	}
	if !x.decode(&in) {
		return
	}
	l := x.lvolNamed(in.Origin)
	switch {
	case l == nil:
	case l.snapshot:
		x.finish(nil, later(codeParams, errInval))
	case l.store.lvol(in.Name) != nil:
		x.finish(nil, later(codeParams, errExists))
	case !validName(in.Name):
		x.refuse(errInval)
	default:
		snap := &lvol{store: l.store, uuid: x.server.newUUID(), name: in.Name, snapshot: true, thin: l.thin,
			clusters: l.clusters, allocated: l.allocated, parent: l.parent, writes: slices.Clone(l.writes), zero: l.zero, contents: l.contents}
		l.thin, l.allocated, l.parent, l.contents = true, 0, snap, contents{}
		x.made(snap)
	}
}

func lvolClone(x *call) {
	var in struct {
		Snapshot string `json:"snapshot_name"`
		Name     string `json:"clone_name"`
	}
	if !x.decode(&in) {
		return
	}
	snap := x.lvolNamed(in.Snapshot)
	switch {
	case snap == nil:
	case !snap.snapshot:
		x.finish(nil, later(codeParams, errInval))
	case snap.store.lvol(in.Name) != nil:
		x.finish(nil, later(codeParams, errExists))
	case !validName(in.Name):
		x.refuse(errInval)
	default:
		snap.forgotten = false
		x.made(&lvol{store: snap.store, uuid: x.server.newUUID(), name: in.Name, thin: true, clusters: snap.clusters, parent: snap, writes: slices.Clone(snap.writes)})
	}
}

// lvolDetach is inflate and decouple_parent.
func lvolDetach(inflate bool) func(*call) {
	return func(x *call) {
		var in nameParams
		if !x.decode(&in) {
			return
		}
		l := x.lvolNamed(in.Name)
		switch {
		case l == nil:
			return
		case inflate && l.clusters-l.allocated > l.store.free():
			x.fail(codeParams, "No space left on device")
			return
		case inflate:
			l.allocateAll()
			l.allocated, l.thin, l.parent = l.clusters, false, nil
		case l.parent == nil:
			x.finish(nil, later(codeParams, errInval))
			return
		default:
			for i := range l.parent.data {
				if !l.owns(i) && l.parent.owns(i) {
					l.allocate(i)
				}
			}
			l.allocated, l.parent = min(l.clusters, l.allocated+l.parent.allocated), l.parent.parent
		}
		x.ok(true)
	}
}

func lvolSetParent(x *call) {
	var in struct {
		Name   string `json:"lvol_name"`
		Parent string `json:"parent_name"`
	}
	if !x.decode(&in) {
		return
	}
	l := x.lvolNamed(in.Name)
	if l == nil {
		return
	}
	switch parent := x.lvolNamed(in.Parent); {
	case parent == nil:
	case !l.thin, !parent.snapshot, parent.forgotten, parent.clusters != l.clusters:
		x.finish(nil, later(codeParams, errInval))
	default:
		l.parent, l.writes = parent, slices.Clone(parent.writes)
		x.server.process.bdev(l.uuid).writes = l.writes
		x.ok(true)
	}
}
