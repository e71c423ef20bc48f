package v1alpha1

import "strings"

// WriteCacheContinues compares two values of an attachment's status.writeCache. It reports whether the later cache has, or has
// written back, all that the earlier one had. That holds across an orderly reboot of the storage node, although the values differ.
func WriteCacheContinues(later, earlier string) bool {
	const epoch, boot, disks, parts = 0, 1, 2, 3
	if later == earlier || later == "" || earlier == "" {
		return true
	}
	now, then := strings.Split(later, "/"), strings.Split(earlier, "/")
	if len(now) != parts || len(then) != parts || now[epoch] != then[epoch] {
		return false
	}
	return now[boot] != then[boot] || now[disks] == then[disks] || now[disks] == "" || then[disks] == ""
}
