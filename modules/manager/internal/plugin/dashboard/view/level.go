package view

import (
	"cmp"
	"slices"
)

// Level says how much attention something needs.
type Level string

// Levels.
const (
	// Broken things do not work.
	Broken Level = "broken"
	// Warning is for what works but is at risk, such as a volume that lacks a replica.
	Warning Level = "warning"
	// InProgress is for what will become healthy by itself, such as a rebuild.
	InProgress Level = "progress"
	// Unknown is for what cannot be judged with the user's permissions.
	Unknown Level = "unknown"
	Healthy Level = "healthy"
)

// levels begins with the worst.
var levels = []Level{Broken, Warning, InProgress, Unknown, Healthy}

func compareLevels(a, b Level) int {
	return cmp.Compare(slices.Index(levels, a), slices.Index(levels, b))
}

func (l Level) needsAttention() bool { return compareLevels(l, Unknown) < 0 }
