package app

import "testing"

func TestRebuildRate(t *testing.T) {
	const refused = -1
	for text, want := range map[string]int64{
		"": 0, "0": 0, "100Mi": 100 << 20, "100 MiB/s": 100 << 20, "50MB": 50e6, "1.5Gi": 3 << 29, "1e+08": 1e8,
		"100": refused, "100m": refused, "-5Mi": refused, "1Gbit": refused,
	} {
		if got, err := (Options{RebuildRate: text}).rebuildRate(); (err != nil) != (want == refused) || got != max(0, want) {
			t.Errorf("%q is %d, %v", text, got, err)
		}
	}
}
