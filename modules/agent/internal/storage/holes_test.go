package storage_test

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestHoleListKeepsTheLargestHolesInOrder(t *testing.T) {
	var list storage.HoleList
	var want []v1alpha1.ByteRange
	var end int64
	for i := range int64(5 * v1alpha1.MaxHoles) {
		gap := i % 5
		if gap == 4 {
			want = append(want, v1alpha1.ByteRange{Offset: end, Length: gap})
		}
		if err := list.Allocated(end+gap, 10); err != nil {
			t.Fatal(err)
		}
		end += gap + 10
	}
	if list.Allocated(end-1, 1) == nil || list.Allocated(end, -1) == nil {
		t.Error("a range that is out of order was taken")
	}
	if got := list.Finish(end); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
