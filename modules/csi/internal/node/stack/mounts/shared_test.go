package mounts_test

import (
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mounts"
)

// growing has one more mount at each read.
type growing struct {
	mounts.Table
	all []filesystem.Mount
}

func (g *growing) Mounts() ([]filesystem.Mount, error) {
	g.all = append(g.all, filesystem.Mount{Path: "/staged"})
	return g.all, nil
}

func TestTheTableIsReadOnceForEachRound(t *testing.T) {
	table := &mounts.Shared{From: &growing{}}
	for round := 1; round <= 2; round++ {
		for range 30 {
			found, err := table.MountsAt("/staged")
			if err != nil || len(found) != round || found[0].Path == "" {
				t.Fatalf("round %d has %v, %v", round, found, err)
			}
			clear(found)
		}
		table.Invalidate()
	}
}
