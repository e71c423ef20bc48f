package pages

import (
	"cmp"
	"slices"
	"strings"
)

// Steps returns what a section tells its reader to type, in order: each line of its blocks of shell,
// and the kubectl commands within its sentences.
func (p Page) Steps(section string) []Block {
	var steps []Block
	for _, b := range p.Blocks {
		if b.Section != section || b.Language != "sh" {
			continue
		}
		for i, line := range strings.Split(b.Text, "\n") {
			if line != "" {
				steps = append(steps, Block{File: b.File, Line: b.Line + i, Section: section, Text: line})
			}
		}
	}
	for _, span := range p.Spans {
		if span.Section == section && strings.HasPrefix(span.Text, "kubectl ") {
			steps = append(steps, span)
		}
	}
	slices.SortStableFunc(steps, func(a, b Block) int { return cmp.Compare(a.Line, b.Line) })
	return steps
}
