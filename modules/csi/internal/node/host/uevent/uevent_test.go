package uevent

import (
	"context"
	"testing"

	"golang.org/x/sys/unix"
)

func TestOnlyMatchingEventsArrive(t *testing.T) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(pair[1])
	s, err := filtered(pair[0], []string{"add@/a", "remove@/b"})
	if err != nil {
		t.Fatal(err)
	}
	send := func(event string) {
		if _, err := unix.Write(pair[1], []byte(event)); err != nil {
			t.Fatal(err)
		}
	}
	for event, want := range map[string]bool{"add@/a/1": true, "remove@/b/1": true, "add@/b/1": false, "remove@/a/1": false, "change@/a": false} {
		send(event)
		send(event)
		if got, again := s.Happened(), s.Happened(); got != want || again {
			t.Errorf("%s: happened %t, and then %t", event, got, again)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	send("add@/a")
	if s.Watch(ctx, cancel); !s.Happened() {
		t.Error("a closed socket claims that nothing has happened")
	}
}
