package spdkfake

import "slices"

// examine loads the store on a bdev, if the process looks at that bdev.
func (p *process) examine(b *bdev) {
	if b.medium != nil && b.medium.store != nil && (!p.manualExamine || slices.Contains(p.toExamine, b.name)) {
		p.load(b, b.medium.store)
	}
}

// examineBdev also takes the name of a bdev that comes later.
func examineBdev(x *call) {
	var in nameParams
	if !x.decode(&in) {
		return
	}
	switch p := x.server.process; {
	case !p.manualExamine:
		x.refuse(errInval)
	case slices.Contains(p.toExamine, in.Name):
		x.refuse(errExists)
	default:
		p.toExamine = append(p.toExamine, in.Name)
		if b := p.bdev(in.Name); b != nil {
			p.examine(b)
		}
		x.ok(true)
	}
}

func waitExamine(x *call) {
	if x.none() {
		x.ok(true)
	}
}
