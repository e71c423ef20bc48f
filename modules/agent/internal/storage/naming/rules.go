package naming

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// evidence is why a drive has a serial number. Of two drives that ask for the same one, the one with more evidence gets it.
type evidence int

const (
	byDetection evidence = iota
	// byLocation: the claimed drive in this location had it.
	byLocation
	byLayout
	byLayoutAndDetection
	byLayoutAndLocation
)

// candidate is a drive while it gets its name.
type candidate struct {
	inventory.Detected
	layout   Layout
	name     inventory.Name
	evidence evidence
}

// node is what the rules know.
type node struct {
	drives  []*candidate
	devices []v1alpha1.NVMeDevice
	// claims asks the API server.
	claims func() (claims, error)
}

// claims has the serial numbers that are claimed in the cluster, and for each whether the claim is bound in another node.
type claims map[string]bool

func (c claims) has(serial string) bool {
	_, found := c[serial]
	return found
}

// portable reports whether a serial number names no hardware, so that it can follow a layout.
func portable(serial string) bool {
	prefix, hash, _ := strings.Cut(serial, "-")
	return len(hash) == 15 && slices.Contains([]string{"slot", "loop", "path", "part", "disk"}, prefix)
}

// canKeep is false for the serial number of other hardware: a copy of a drive must not stand in for it.
func (c *candidate) canKeep(serial string) bool {
	return c.layout.BelongsTo(serial) && (portable(serial) || serial == c.Serial || serial == c.Unshared)
}

// wasHere reports whether a device was last seen where the drive is.
func (c *candidate) wasHere(d *v1alpha1.NVMeDevice) bool {
	detected := cmp.Or(d.Spec.DetectedSerialNumber, d.Spec.SerialNumber)
	return detected == c.Serial || detected == c.Unshared && d.Spec.PCIAddress == c.PCIAddress
}

// choose finds the serial number that one drive asks for.
func (n node) choose(c *candidate) (inventory.Name, evidence) {
	for i := range n.devices {
		if d := &n.devices[i]; c.wasHere(d) && c.layout.BelongsTo(d.Spec.CopyOf) {
			return inventory.Name{Serial: d.Spec.SerialNumber, CopyOf: d.Spec.CopyOf}, byDetection
		}
	}
	var here string
	for i := range n.devices {
		d := &n.devices[i]
		switch serial := d.Spec.SerialNumber; {
		case d.Status.ClaimRef == nil:
		case c.canKeep(serial) && c.wasHere(d):
			return inventory.Name{Serial: serial}, byLayoutAndLocation
		case c.canKeep(serial):
			return inventory.Name{Serial: serial}, byLayout
		case c.wasHere(d) && (here == "" || !eligibility.Absent(d)):
			here = serial
		}
	}
	switch {
	case c.layout.BelongsTo(c.Serial):
		return inventory.Name{Serial: c.Serial}, byLayoutAndDetection
	case c.layout != Layout{}:
		return n.recognize(c, here)
	case here != "":
		// A drive is blank between two layouts, and must keep its claim.
		return inventory.Name{Serial: here}, byLocation
	}
	return inventory.Name{Serial: c.Serial}, byDetection
}

// recognize names a drive whose layout belongs neither to its detected serial number nor to a claimed device of this node.
// here is the serial number of the claimed device that was in its location, if there is one.
func (n node) recognize(c *candidate, here string) (inventory.Name, evidence) {
	claimed, err := n.claims()
	if err != nil && !c.layout.Empty {
		return inventory.Name{Err: fmt.Errorf("it has DISTORT's layout for another serial number, which cannot be looked up: %w", err)}, byDetection
	}
	adopted := c.layout.adoptedSerial()
	if claimed.has(adopted) {
		return inventory.Name{Serial: adopted}, byLayout
	}
	known := append(slices.Collect(maps.Keys(claimed)), c.Unshared)
	for i := range n.devices {
		if d := &n.devices[i]; c.wasHere(d) {
			known = append(known, d.Spec.SerialNumber)
		}
	}
	for _, other := range n.drives {
		if other.layout.LayoutID == c.layout.LayoutID {
			known = append(known, other.Serial)
		}
	}
	if i := slices.IndexFunc(known, func(serial string) bool { return serial != adopted && c.layout.BelongsTo(serial) }); i >= 0 {
		// An empty table follows only its claim. Otherwise drives that share a serial number could never be told apart.
		if serial := known[i]; c.canKeep(serial) && (!c.layout.Empty || portable(serial) && claimed.has(serial)) {
			return inventory.Name{Serial: serial}, byLayout
		}
		return inventory.Name{Serial: c.Serial, CopyOf: known[i]}, byDetection
	}
	if c.layout.Empty || c.layout.Store != "" || here == c.Serial && !portable(here) {
		return inventory.Name{Serial: c.Serial}, byDetection
	}
	return inventory.Name{Serial: adopted}, byLayout
}

// nameAll gives each drive its name. Drives with equal evidence for one serial number both get it, and the scan refuses them.
func (n node) nameAll() {
	for _, c := range n.drives {
		c.name, c.evidence = n.choose(c)
	}
	for _, c := range n.drives {
		if c.name.Err != nil || c.name.Serial == c.Serial && !portable(c.Serial) || !n.taken(c) {
			continue
		}
		if c.evidence >= byLayout {
			c.name.CopyOf = c.name.Serial
		}
		c.name.Serial, c.evidence = c.Serial, byDetection
		for portable(c.Serial) && n.taken(c) {
			c.name.Serial = identity.DiskSerial(c.name.Serial)
		}
	}
}

// taken reports whether another drive has a better right to the name: one in this node, one that was taken out, or one in another node.
func (n node) taken(c *candidate) bool {
	serial := c.name.Serial
	switch {
	case slices.ContainsFunc(n.drives, func(o *candidate) bool { return o.Dev != c.Dev && o.name.Serial == serial && o.evidence > c.evidence }):
		return true
	case c.evidence >= byLayout:
		return false
	case slices.ContainsFunc(n.devices, func(d v1alpha1.NVMeDevice) bool { return d.Spec.SerialNumber == serial && leftWithVolumes(&d) }):
		return true
	case c.evidence == byLocation || !portable(serial):
		return false
	}
	// Without an answer both drives have the name for a while, and the manager uses neither for new volumes.
	elsewhere, _ := n.claims()
	return elsewhere[serial]
}

// leftWithVolumes reports whether a drive was taken out with data on it, and so may come back in another location.
func leftWithVolumes(d *v1alpha1.NVMeDevice) bool {
	return eligibility.Absent(d) && d.Status.Occupied() && cmp.Or(d.Status.ActiveBackend, v1alpha1.ActiveBackendNone) != v1alpha1.ActiveBackendNone
}
