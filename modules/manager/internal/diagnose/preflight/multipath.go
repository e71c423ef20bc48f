package preflight

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// takenByMultipathd matches the agent's reason for skipping a drive, and captures the blacklist entry that it advises.
var takenByMultipathd = regexp.MustCompile(`^\S+ is in use \(multipathd\) by \S+; add the line (\w+ "[^"']*") to the blacklist`)

// checkMultipathd reports the drives of a node that multipathd has taken. It fails if one of them is claimed.
func (c *Cluster) checkMultipathd(s subject, node string) {
	target := named(c.Targets, node)
	if target == nil {
		return
	}
	result := Warning
	var drives, entries []string
	for _, skipped := range target.Status.SkippedDrives {
		match := takenByMultipathd.FindStringSubmatch(skipped.Reason)
		if match == nil {
			continue
		}
		drives = append(drives, skipped.SerialNumber)
		if entry := "' " + match[1] + "'"; !slices.Contains(entries, entry) {
			entries = append(entries, entry)
		}
		if c.isClaimed(node, skipped.SerialNumber) {
			result = Failed
		}
	}
	if len(drives) == 0 {
		return
	}
	command := fmt.Sprintf(`mkdir -p /etc/multipath/conf.d && printf '%%s\n' 'blacklist {' %s '}' >>/etc/multipath/conf.d/distort.conf && multipathd reconfigure`,
		strings.Join(entries, " "))
	s.add(result, "multipathd", "multipathd has taken these drives, so they get no volumes: "+strings.Join(drives, ", "),
		"blacklist them, and repeat `multipathd reconfigure` if a map was busy and stays; run on the node: "+command)
}

func (c *Cluster) isClaimed(node, serial string) bool {
	return slices.ContainsFunc(c.Devices, func(d v1alpha1.NVMeDevice) bool {
		return d.Spec.NodeName == node && d.Spec.SerialNumber == serial && d.Status.ClaimRef != nil
	})
}
