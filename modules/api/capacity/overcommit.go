package capacity

import "math"

// Overcommitted is what a thin pool of this size may promise in bytes. A ratio below 1 means 1.
func Overcommitted(size int64, ratio float64) int64 {
	return int64(float64(size/Unit)*max(1, ratio)) * Unit
}

// ThinShare is the real space in bytes that a promise of this size counts for. A ratio below 1
// means 1.
func ThinShare(size int64, ratio float64) int64 {
	if ratio <= 1 {
		return size
	}
	return int64(math.Ceil(float64(size) / ratio))
}
