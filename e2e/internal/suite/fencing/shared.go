package fencing

import (
	"context"
	"regexp"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// theOtherHostOfASharedVolumeNoticesNothing lets the host that stays write through one descriptor, and
// end at its first error. Its controller is never reset, which the kernel would log.
func (r rig) theOtherHostOfASharedVolumeNoticesNothing(t *testing.T) {
	ctx := t.Context()
	s := r.setUp(t, volume{name: "fence-shared", transport: "tcp", shared: true})
	leaves, stays := layout.Consumers()[0], layout.Consumers()[1]
	s.attach(ctx, stays)
	device, err := s.connect(ctx, stays)
	s.must(err)
	_, err = s.guests[stays].Output(ctx, "dmesg", "-C")
	s.must(err)
	writing, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() {
		_, err := s.run(writing, stays, "sequence", device)
		ended <- err
	}()

	for round := range 3 * rounds(t) {
		s.attach(ctx, leaves)
		_, err := s.connect(ctx, leaves)
		s.must(err)
		s.detach(ctx, leaves)
		s.wantEvidence(ctx, s.last[leaves])
		s.waitRefused(ctx, leaves)
		select {
		case err := <-ended:
			t.Fatalf("round %d: the writer that stays has ended: %v", round+1, err)
		default:
		}
	}
	log, err := s.guests[stays].Output(ctx, "dmesg")
	s.must(err)
	if found := regexp.MustCompile(`.*nvme.*(error recovery|Reconnecting|rescanning|I/O error).*`).FindString(log); found != "" {
		t.Errorf("the host that stays was disturbed: %s", found)
	}
	stop()
	<-ended
	s.disconnect(ctx, stays)
	s.detach(ctx, stays)
	s.tearDown(ctx)
}
