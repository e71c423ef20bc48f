package nodekey

import (
	"fmt"
	"sync"
)

// mostPeers is as many nodes as Kubernetes supports.
const mostPeers = 5000

// peers has the results of X25519 by public key: an agent derives the secrets of all attachments at each check.
type peers struct {
	mu     sync.Mutex
	shared map[string][]byte
}

// sharedWith returns the secret that only this node and the peer can compute. The caller must not change it.
func (k *Key) sharedWith(peer string) ([]byte, error) {
	k.peers.mu.Lock()
	defer k.peers.mu.Unlock()
	if shared, known := k.peers.shared[peer]; known {
		return shared, nil
	}
	public, err := parsePublic(peer)
	if err != nil {
		return nil, err
	}
	shared, err := k.private.ECDH(public)
	if err != nil {
		return nil, fmt.Errorf("%w %q: %w", ErrPublicKey, peer, err)
	}
	if k.peers.shared == nil || len(k.peers.shared) >= mostPeers {
		k.peers.shared = map[string][]byte{}
	}
	k.peers.shared[peer] = shared
	return shared, nil
}
