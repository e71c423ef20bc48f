package capacity

import (
	"fmt"
	"strings"
)

// Text is a number of bytes for people, with one decimal at most: 512Mi, 7.9Gi.
func Text(bytes int64) string {
	units := []string{"", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"}
	value, unit := float64(bytes), 0
	for value >= 1024 && unit < len(units)-1 {
		value /= 1024
		unit++
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", value), ".0") + units[unit]
}
