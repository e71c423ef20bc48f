package nfsserver

import (
	"fmt"
	"hash/crc32"
	"maps"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
)

// reminder is how often the same warning is repeated. Kubernetes drops an event after an hour.
const reminder = 5 * time.Minute

// warnings has the last one of each volume. The reconciler has one worker.
type warnings map[handle.Handle]warning

type warning struct {
	message string
	at      time.Time
}

// due reports whether a warning is new or was given long ago, and notes it if so.
func (w warnings) due(volume handle.Handle, message string, now time.Time) bool {
	maps.DeleteFunc(w, func(_ handle.Handle, last warning) bool { return now.Sub(last.at) >= reminder })
	if w[volume].message == message {
		return false
	}
	w[volume] = warning{message, now}
	return true
}

// actionFor differs for each text. The recorder would count an event with a new text as a repetition of the old one.
func actionFor(message string) string {
	return fmt.Sprintf("Serve-%08x", crc32.ChecksumIEEE([]byte(message)))
}
