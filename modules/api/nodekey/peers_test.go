package nodekey

import (
	"strconv"
	"testing"
)

func TestTheSecretOfAPeerIsComputedOnce(t *testing.T) {
	key, peer := stored(t, targetKey), stored(t, hostKey).Public()
	first := must(key.sharedWith(peer))
	if again := must(key.sharedWith(peer)); &again[0] != &first[0] {
		t.Error("it was computed again")
	}
	must(key.AsTarget(peer, "another"))
	if got, want := all(must(key.AsTarget(peer, "id"))), all(secretsOf(t, "id")); got != want {
		t.Errorf("with a known peer the target derives %q, want %q", got, want)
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
