package lvm_test

import (
	"errors"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/storage"
)

func TestALongZeroingLetsOtherVolumesGoFirst(t *testing.T) {
	e := newEnv(t, fakeMachine(t))
	e.config.Step, e.config.Patience = 32*mib, time.Nanosecond
	e.restart()
	large, small := e.volume(linear, "large", 128*mib), e.volume(linear, "small", 16*mib)
	_, err := e.of(large).Create(t.Context(), large, nil)
	e.want(err, storage.ErrZeroing)
	e.write(e.create(small, nil))

	var d storage.Device
	for calls := 0; errors.Is(err, storage.ErrZeroing) && calls < 4; calls++ {
		d, err = e.of(large).Create(t.Context(), large, nil)
	}
	if e.must(err); e.dirty(d) != 0 || e.dirty(e.find(small)) != 16*mib {
		t.Errorf("the large volume has %d bytes of old data, the small one %d of its own", e.dirty(d), e.dirty(e.find(small)))
	}
}
