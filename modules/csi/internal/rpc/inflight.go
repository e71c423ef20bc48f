package rpc

import "sync"

// InFlight refuses a second operation on a volume while one runs. It does not queue: the caller
// retries, and a queue behind a hung device would only grow. The zero value is ready.
type InFlight struct {
	mu   sync.Mutex
	keys map[string]struct{}
}

// TryAcquire takes the key and returns the function that releases it, or
// false when it is taken.
func (s *InFlight) TryAcquire(key string) (release func(), ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, taken := s.keys[key]; taken {
		return nil, false
	}
	if s.keys == nil {
		s.keys = map[string]struct{}{}
	}
	s.keys[key] = struct{}{}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.keys, key)
	}, true
}
