package inventory

import (
	"fmt"
	"testing"
)

func TestReplicatedCapacity(t *testing.T) {
	for _, c := range []struct {
		free     []int64
		replicas int
		want     Capacity
	}{
		{[]int64{10, 20}, 1, Capacity{Total: 30, Largest: 20}},
		{[]int64{10}, 2, Capacity{}},
		{[]int64{10, 100}, 2, Capacity{Total: 10, Largest: 10}},
		{[]int64{10, 10, 10}, 2, Capacity{Total: 15, Largest: 10}},
		{[]int64{100, 10, 20}, 2, Capacity{Total: 30, Largest: 20}},
		{[]int64{100, 10, 20}, 3, Capacity{Total: 10, Largest: 10}},
	} {
		domains := map[string]*Capacity{}
		for i, free := range c.free {
			domains[fmt.Sprint(i)] = &Capacity{Total: free, Largest: free}
		}
		if got := replicated(domains, c.replicas); got != c.want {
			t.Errorf("%d replicas in %v: %+v, want %+v", c.replicas, c.free, got, c.want)
		}
	}
}
