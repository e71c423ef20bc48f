package lvm_test

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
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

func TestDeletingALinearVolumeErasesIt(t *testing.T) {
	e := newEnv(t, fakeMachine(t))
	p := e.volume(linear, "a", 16*mib)
	e.write(e.create(p, nil))
	e.must(e.of(p).Delete(t.Context(), p))
	if zero, err := e.config.Blocks.IsZero(t.Context(), e.drive.Path, 8*mib, 16*mib); err != nil || !zero {
		t.Errorf("the first extents still hold data: %v", err)
	}
}

func TestTheExtentsOfAVolumeThatAnAdministratorRemovedAreZeroedAgain(t *testing.T) {
	e := newEnv(t, fakeMachine(t))
	orphan := e.create(e.volume(linear, "orphan", 16*mib), nil)
	e.write(orphan)
	_, err := e.config.Runner.Run(t.Context(), command.New("lvm", "lvremove", "--devices", e.drive.Path, "--yes", "--", orphan.StoreName+"/"+orphan.Name))
	e.must(err)
	if dirty := e.dirty(e.create(e.volume(linear, "next", 16*mib), nil)); dirty != 0 {
		t.Errorf("the next volume shows %d bytes of the orphan", dirty)
	}
}

func TestNothingIsZeroedOnADriveThatOthersUsedWhileItWasInactive(t *testing.T) {
	e := newEnv(t, fakeMachine(t))
	old, next := e.volume(linear, "old", 16*mib), e.volume(linear, "next", 16*mib)
	e.write(e.create(old, nil))
	e.reboot()
	medium := e.config.Blocks.(*gpttest.Drive)
	medium.SetSignatures(gpttest.Signature{Type: "LVM2_member", Offset: 0x218, Usage: "raid"}, gpttest.Signature{Type: "ext4", Offset: 0x438})
	before := medium.Dirty(0, driveSize)
	_, err := e.of(next).Create(t.Context(), next, nil)
	e.want(err, storage.ErrForeign)
	e.want(e.of(old).Delete(t.Context(), old), storage.ErrForeign)
	if after := medium.Dirty(0, driveSize); after != before {
		t.Errorf("%d bytes were zeroed", before-after)
	}
}

func TestALargeDeletionSaysAtOnceThatItZeroes(t *testing.T) {
	e := newEnv(t, fakeMachineOf(t, 4<<30))
	e.config.Patience = time.Hour
	e.restart()
	large := e.volume(linear, "large", drive.PromptBytes+4*mib)
	e.write(e.create(large, nil))
	e.want(e.of(large).Delete(t.Context(), large), storage.ErrZeroing)
	e.must(e.of(large).Delete(t.Context(), large))
	if next := e.create(e.volume(linear, "next", 2<<30), nil); e.dirty(next) != 0 {
		t.Errorf("the next volume has %d bytes of old data", e.dirty(next))
	}
}

func TestPartsOfZeroingGrowOnAQuickDrive(t *testing.T) {
	// The bubble's clock stands still, so each part is quick on any machine.
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, fakeMachineOf(t, 8<<30))
		e.create(e.volume(linear, "first", 4*mib), nil)
		zeroed := &gpttest.Zeroings{Drive: e.config.Blocks.(*gpttest.Drive)}
		e.config.Blocks = zeroed
		e.restart()
		d := e.create(e.volume(linear, "large", 4<<30), nil)
		if want := []int64{256, 512, 1024, 2048, 256}; !slices.Equal(zeroed.MiB, want) || e.dirty(d) != 0 {
			t.Errorf("zeroed parts of %v MiB, want %v; %d bytes of old data are left", zeroed.MiB, want, e.dirty(d))
		}
	})
}
