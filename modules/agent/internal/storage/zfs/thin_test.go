package zfs_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestSpaceCountsThinVolumesByPromiseAndByUse(t *testing.T) {
	const g = 1 << 30
	thin := func(size, used, written int64) []zfs.Volume {
		return []zfs.Volume{{Thin: true, Filesystem: true, SizeBytes: size * g, UsedBytes: used * g, WrittenBytes: written * g}}
	}
	status := func(ratio float64, percent int32, nearlyFull bool) *v1alpha1.PoolThinStatus {
		return &v1alpha1.PoolThinStatus{OvercommitRatio: ratio, DataPercent: percent, NearlyFull: nearlyFull}
	}
	for name, c := range map[string]struct {
		available int64
		volumes   []zfs.Volume
		ratio     float64
		want      zfs.Space
	}{
		"only reservations":      {100, []zfs.Volume{{SizeBytes: 50 * g, UsedBytes: 50 * g}}, 0, zfs.Space{FreeBytes: 100 * g}},
		"a ratio and no volume":  {100, nil, 2, zfs.Space{FreeBytes: 100 * g, Thin: status(2, 0, false)}},
		"empty":                  {100, thin(40, 0, 0), 0, zfs.Space{FreeBytes: 60 * g, Thin: status(1, 0, false)}},
		"writes take no more":    {70, thin(40, 30, 30), 0, zfs.Space{FreeBytes: 60 * g, Thin: status(1, 30, false)}},
		"a snapshot does":        {70, thin(40, 30, 0), 0, zfs.Space{FreeBytes: 30 * g, Thin: status(1, 30, false)}},
		"full as promised":       {5, thin(95, 95, 95), 1, zfs.Space{FreeBytes: 5 * g, Thin: status(1, 95, false)}},
		"overcommitted":          {100, thin(160, 0, 0), 4, zfs.Space{FreeBytes: 60 * g, Thin: status(4, 0, false)}},
		"use exceeds its share":  {21, thin(160, 79, 79), 4, zfs.Space{FreeBytes: 21 * g, Thin: status(4, 79, false)}},
		"at the threshold":       {20, thin(160, 80, 80), 4, zfs.Space{Thin: status(4, 80, true)}},
		"the ratio was lowered":  {90, thin(160, 10, 10), 1, zfs.Space{Thin: status(1, 10, false), Overdrawn: true}},
		"and then it filled":     {10, thin(160, 90, 90), 1, zfs.Space{Thin: status(1, 90, true), Overdrawn: true}},
		"others took everything": {0, thin(40, 0, 0), 1, zfs.Space{Thin: status(1, 0, true), Full: true, Overdrawn: true}},
	} {
		got := zfs.Sample{FreeBytes: c.available * g, Volumes: c.volumes}.Space(c.ratio)
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
