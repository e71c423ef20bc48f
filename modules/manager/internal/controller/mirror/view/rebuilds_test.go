package view_test

import (
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func failedRebuilds(n int32) func(*fixture) {
	return statusOfB(func(r *v1alpha1.Replica) { r.FailedRebuilds = n })
}

func TestRebuildable(t *testing.T) {
	afterBackoff := func(f *fixture) { f.Advance(view.FirstBackoff) }
	for name, c := range map[string]struct {
		changes changes
		want    string
		recheck time.Duration
	}{
		"stale":                    {nil, "b", 0},
		"unavailable":              {changes{silent("b"), failedRebuilds(1)}, "", 0},
		"intact":                   {changes{statusOfB(func(r *v1alpha1.Replica) { r.Intact = true })}, "", 0},
		"being copied":             {changes{factsOfB(func(f *view.Facts) { f.BeingCopied = true })}, "", 0},
		"one failure":              {changes{failedRebuilds(1)}, "", view.FirstBackoff},
		"three failures":           {changes{failedRebuilds(3)}, "", 4 * view.FirstBackoff},
		"many failures":            {changes{failedRebuilds(1000)}, "", view.MaxBackoff},
		"the pause has just ended": {changes{failedRebuilds(1), afterBackoff}, "b", 0},
	} {
		ready, recheck := given(c.changes...).Volume.Rebuildable()
		if names(ready) != c.want || until(recheck) != c.recheck {
			t.Errorf("%s: got %q and a recheck in %s, want %q and %s", name, names(ready), until(recheck), c.want, c.recheck)
		}
	}
}

func TestRebuilders(t *testing.T) {
	verify := func(f *fixture) { f.Mirror.Spec.Verify = "now" }
	reach := func(name string, from ...v1alpha1.DomainName) func(*fixture) {
		return func(f *fixture) { f.Reach(name, from...) }
	}
	for name, c := range map[string]struct {
		changes  changes
		want     string
		isolated bool
	}{
		"the source comes first":    {changes{inState("a", stale), inState("b", current)}, "b a", false},
		"nothing to do":             {changes{inState("b", current)}, "", false},
		"a verification":            {changes{inState("b", current), verify}, "a b", false},
		"no source":                 {changes{silent("a")}, "", false},
		"the target has died":       {changes{inState("b", syncing), silent("b")}, "a", false},
		"only one reaches both":     {changes{reach("a", "x", "y"), reach("b", "y")}, "b", false},
		"neither reaches the other": {changes{reach("a", "x"), reach("b", "y")}, "", true},
	} {
		got, _ := given(c.changes...).Volume.Rebuilders()
		if strings.Join(got.Nodes, " ") != c.want || got.Isolated != c.isolated {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
