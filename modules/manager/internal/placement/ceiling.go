package placement

// Ceiling is a rank that no drive of a node exceeds, whatever is asked for. With it Decide
// skips most nodes without reading their drives.
type Ceiling struct {
	// Free is the most space in bytes that a usable drive has.
	Free int64
	// Device is the first name among the drives that have so much.
	Device string
	// Near is true when one of them is near a portal.
	Near bool
}

func ceilingOf(drives []Drive) (c Ceiling) {
	for i := range drives {
		switch d := &drives[i]; {
		case d.Refusal != "":
		case d.Free > c.Free:
			c = Ceiling{d.Free, d.Device, len(d.Near) > 0}
		case d.Free == c.Free:
			c.Device, c.Near = min(c.Device, d.Device), c.Near || len(d.Near) > 0
		}
	}
	return c
}

// mostFree is the index of the node with the highest ceiling. Whoever begins there can pass
// over most others.
func mostFree(nodes []*Node) (at int) {
	for i, node := range nodes {
		if node.Ceiling.Free > nodes[at].Ceiling.Free {
			at = i
		}
	}
	return at
}
