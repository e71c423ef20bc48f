// Package scheduled tells the requests of the upkeep schedule from those of an administrator.
package scheduled

import (
	"strings"
	"time"
)

const prefix = "scheduled-"

// Request returns the value with which the schedule asks for a trim or a verification.
func Request(now time.Time) string { return prefix + now.UTC().Format(time.RFC3339) }

// TimeOf is zero for a request that is not the schedule's.
func TimeOf(request string) time.Time {
	t, _ := time.Parse(time.RFC3339, strings.TrimPrefix(request, prefix))
	return t
}
