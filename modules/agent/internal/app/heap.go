package app

import (
	"runtime"
	"time"
)

// collectLessAtFirst lets the heap grow by some more megabytes between two collections, for a minute. It is tiny at the
// start, so Go would collect it again and again while hosts wait for their volumes. The ballast is never touched.
func collectLessAtFirst() {
	ballast := make([]byte, 24<<20)
	time.AfterFunc(time.Minute, func() { runtime.KeepAlive(ballast) })
}
