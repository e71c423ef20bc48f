package nodekey

import (
	"strconv"
	"testing"
)

func TestTheSecretOfEachPeerIsComputedOnce(t *testing.T) {
	target, hosts := must(Generate()), []*Key{must(Generate()), must(Generate())}
	computed := map[*byte]bool{}
	for _, id := range []string{"first", "second"} {
		for _, host := range hosts {
			got, want := all(must(target.AsTarget(host.Public(), id))), all(must(host.AsHost(target.Public(), id)))
			if got != want {
				t.Errorf("attachment %s: the target derives %q, its host %q", id, got, want)
			}
			shared := target.peers.shared[host.Public()]
			if shared == nil {
				t.Fatal("the shared secret is not kept")
			}
			computed[&shared[0]] = true
		}
	}
	if len(computed) != len(hosts) {
		t.Errorf("%d secrets were computed for %d hosts", len(computed), len(hosts))
	}
}

func TestANodeThatKeepsChangingItsKeyTakesBoundedMemory(t *testing.T) {
	key := stored(t, targetKey)
	key.peers.shared = map[string][]byte{}
	for i := range mostPeers {
		key.peers.shared[strconv.Itoa(i)] = nil
	}
	must(key.sharedWith(stored(t, hostKey).Public()))
	if n := len(key.peers.shared); n > mostPeers {
		t.Errorf("%d peers are known, want at most %d", n, mostPeers)
	}
}
