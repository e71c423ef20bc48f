package top

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// sample has so many writes of 4 KiB and 2 ms to a volume and to its replica.
func sample(t *testing.T, second int64, writes, inFlight, blocked int) Sample {
	t.Helper()
	var text strings.Builder
	for kind, labels := range map[string]string{"volume": `volume="v"`, "replica": `volume="v",replica="r"`} {
		add := func(name, kindOfValue, more string, value float64) {
			fmt.Fprintf(&text, "# TYPE distort_csi_%s_%s %s\ndistort_csi_%[1]s_%[2]s{%[4]s%s} %g\n", kind, name, kindOfValue, labels, more, value)
		}
		for name, each := range map[string]float64{"operations_total": 1, "bytes_total": 4096, "latency_seconds_total": 0.002} {
			add(name, "counter", `,operation="write"`, each*float64(writes))
		}
		if add("requests_in_flight", "gauge", "", float64(inFlight)); kind == "volume" {
			add("blocked", "gauge", "", float64(blocked))
		}
	}
	s, err := Parse(strings.NewReader(text.String()), time.Unix(second, 0))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestTwoSamplesGiveRates(t *testing.T) {
	busy := Rates{OperationsPerSecond: 250, BytesPerSecond: 250 * 4096, LatencySeconds: 0.002}
	for name, c := range map[string]struct {
		before, now Sample
		want        Load
	}{
		"busy":             {sample(t, 0, 500, 1, 0), sample(t, 2, 1000, 3, 0), Load{Write: busy, InFlight: 3}},
		"a new device":     {sample(t, 0, 9000, 0, 0), sample(t, 2, 500, 0, 0), Load{Write: busy}},
		"idle":             {sample(t, 0, 500, 0, 0), sample(t, 2, 500, 0, 0), Load{}},
		"a request is new": {sample(t, 0, 500, 0, 0), sample(t, 2, 500, 1, 0), Load{InFlight: 1}},
		"a request waits":  {sample(t, 0, 500, 1, 0), sample(t, 2, 500, 1, 0), Load{InFlight: 1, Waiting: true}},
		"it has no path":   {sample(t, 0, 500, 0, 0), sample(t, 2, 500, 0, 1), Load{Waiting: true}},
	} {
		got := Between("n", c.before, c.now)
		if len(got) != 1 || got[0].Load != c.want || len(got[0].Replicas) != 1 || got[0].Replicas[0].Write != c.want.Write {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
	if got := Between("n", Sample{}, sample(t, 2, 500, 0, 0)); got != nil {
		t.Errorf("one sample gives %+v", got)
	}
}

// discarding is a sample of a volume and its replica that get only discards, of which four are in flight.
func discarding(t *testing.T, second int64, discards int, latencies float64) Sample {
	t.Helper()
	var text strings.Builder
	for kind, labels := range map[string]string{"volume": `volume="v"`, "replica": `volume="v",replica="r"`} {
		fmt.Fprintf(&text, `# TYPE distort_csi_%[1]s_operations_total counter
distort_csi_%[1]s_operations_total{%[2]s,operation="discard"} %[3]d
# TYPE distort_csi_%[1]s_latency_seconds_total counter
distort_csi_%[1]s_latency_seconds_total{%[2]s,operation="discard"} %[4]g
# TYPE distort_csi_%[1]s_requests_in_flight gauge
distort_csi_%[1]s_requests_in_flight{%[2]s} 4
`, kind, labels, discards, latencies)
	}
	s, err := Parse(strings.NewReader(text.String()), time.Unix(second, 0))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestDiscardsWaitOnlyIfNoneEnds(t *testing.T) {
	before := discarding(t, 0, 100, 1)
	for name, c := range map[string]struct {
		now  Sample
		want Load
	}{
		"discards end":                           {discarding(t, 2, 300, 9), Load{InFlight: 4, DiscardsPerSecond: 100}},
		"they are faster than the kernel's tick": {discarding(t, 2, 300, 1), Load{InFlight: 4, DiscardsPerSecond: 100}},
		"they were counted when they began":      {discarding(t, 2, 100, 9), Load{InFlight: 4}},
		"none ends":                              {discarding(t, 2, 100, 1), Load{InFlight: 4, Waiting: true}},
	} {
		got := Between("n", before, c.now)[0]
		if got.Load != c.want || got.Replicas[0].Load != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestWritesThatWereCountedWhenTheyBeganDoNotWait(t *testing.T) {
	before, now := sample(t, 0, 500, 90, 0), sample(t, 2, 500, 60, 0)
	now.devices[device{volume: "v"}].write.seconds += 30
	if got := Between("n", before, now)[0]; got.Waiting {
		t.Errorf("30 writes have ended, and the volume waits: %+v", got)
	}
}

func TestAVolumeAtItsLimitSaysSo(t *testing.T) {
	for limit, want := range map[float64]bool{0: false, 260: true, 1000: false} {
		now := sample(t, 2, 500, 0, 0)
		now.devices[device{volume: "v"}].write.maxOperations = limit
		if got := Between("n", sample(t, 0, 0, 0, 0), now); got[0].Limited != want {
			t.Errorf("250 writes with a limit of %g: %+v", limit, got)
		}
	}
}

func TestALargeWriteThatWaitsForItsLimitShows(t *testing.T) {
	for blocked, want := range []Load{{Limited: true}, {Waiting: true}} {
		before, now := sample(t, 0, 500, 0, blocked), sample(t, 2, 500, 0, blocked)
		before.devices[device{volume: "v"}].writeback, now.devices[device{volume: "v"}].writeback = 40<<20, 40<<20
		if got := Between("n", before, now); got[0].Load != want {
			t.Errorf("got %+v, want %+v", got[0].Load, want)
		}
	}
}

func TestAReplicaWithoutIOIsListedToo(t *testing.T) {
	names := Names{claims: map[string]string{"v": "app/data"}, replicas: map[string][]v1alpha1.Replica{
		"v": {{Name: "r", Node: "b", State: v1alpha1.ReplicaCurrent}, {Name: "lost", Node: "a", State: v1alpha1.ReplicaStale}},
	}}
	v := Volume{Name: "v", Replicas: []Replica{{Name: "r", Load: Load{InFlight: 1}}}}
	names.Describe(&v)
	want := Volume{Claim: "app/data", Name: "v", Replicas: []Replica{{Name: "lost", Node: "a", State: "Stale"}, {"r", "b", "Current", Load{InFlight: 1}}}}
	if diff := cmp.Diff(want, v); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestVolumesThatWaitComeFirst(t *testing.T) {
	all := []Volume{
		{Name: "iops", Load: Load{Read: Rates{9, 1, 1}}}, {Name: "bandwidth", Load: Load{Write: Rates{1, 9, 1}}},
		{Name: "latency", Load: Load{Write: Rates{1, 1, 9}}}, {Name: "waits", Load: Load{Waiting: true}},
	}
	for order, figure := range Orders {
		if Sort(all, figure); all[0].Name != "waits" || all[1].Name != order {
			t.Errorf("by %s: %+v", order, all)
		}
	}
}

func TestClientsAreGroupedBelowTheirVolume(t *testing.T) {
	names := Names{served: map[string]string{"nfs-read": "read", "nfs-unread": "unread"}}
	got := names.GroupClients([]Volume{
		{Name: "nfs-read", Node: "a"}, {Name: "read", Node: "a"}, {Name: "plain", Node: "a"}, {Name: "nfs-read", Node: "b"}, {Name: "nfs-unread", Node: "b"},
	})
	want := []Volume{
		{Name: "read", Node: "a", Clients: []Client{{Node: "a"}, {Node: "b"}}}, {Name: "plain", Node: "a"}, {Name: "unread", Clients: []Client{{Node: "b"}}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestASecondNodeHasItsHolderInPlaceOfReplicas(t *testing.T) {
	names := Names{replicas: map[string][]v1alpha1.Replica{"v": {{Name: "r"}}}, relays: map[string]relay{"v": {second: "b", holder: "a"}}}
	replicas := []Replica{{Name: "r"}}
	for name, tc := range map[string]struct{ counted, want Volume }{
		"the holder":       {Volume{Name: "v", Node: "a"}, Volume{Name: "v", Node: "a", Replicas: replicas}},
		"the second node":  {Volume{Name: "v", Node: "b"}, Volume{Name: "v", Node: "b", Via: "a"}},
		"after a handover": {Volume{Name: "v", Node: "b", Replicas: []Replica{{Name: "r"}}}, Volume{Name: "v", Node: "b", Replicas: replicas}},
	} {
		names.Describe(&tc.counted)
		if diff := cmp.Diff(tc.want, tc.counted); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
