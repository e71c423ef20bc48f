package blockdev

import "time"

const (
	// quick is how long a part may take for the next to be larger.
	quick = 100 * time.Millisecond
	// mostGrowth limits how long one part takes on a drive that turns slow.
	mostGrowth = 32
)

// Pace sizes the parts in which a region is zeroed. They stay small on a drive that writes the zeros, so that
// other I/O and a cancellation do not wait, and grow on one that only deallocates.
type Pace struct{ size, least, most int64 }

// GrowingPace begins with parts of so many bytes.
func GrowingPace(bytes int64) Pace { return Pace{bytes, bytes, mostGrowth * bytes} }

// FixedPace has parts of so many bytes.
func FixedPace(bytes int64) Pace { return Pace{bytes, bytes, bytes} }

// Size is that of the next part.
func (p *Pace) Size() int64 { return p.size }

// Took notes how long a part of so many bytes took. A short one is quick on any drive.
func (p *Pace) Took(bytes int64, d time.Duration) {
	switch {
	case d >= quick:
		p.size = max(p.size/2, p.least)
	case bytes == p.size:
		p.size = min(2*p.size, p.most)
	}
}
