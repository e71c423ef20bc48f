package node_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
)

func needGuard(h *host) error {
	h.guards = guard.Available
	return nil
}

// wantGuarded checks that the volume has one guard, and that pods get its top.
func (h *host) wantGuarded() {
	h.t.Helper()
	devices, err := h.mapper.List(guard.Prefix)
	h.must(err)
	top, _ := h.mapper.Resolve(h.device().Path)
	if len(devices) != 3 || len(h.arrays.All()) != 1 || !strings.HasPrefix(top.Name, guard.Prefix) || strings.Contains(top.Name, ".") {
		h.t.Errorf("pods get %q of %+v, with the arrays %+v", top.Name, devices, h.arrays.All())
	}
}

func TestAKernelThatChecksAlignmentGetsNoGuard(t *testing.T) {
	h := newHost(t)
	h.must(h.stage())
	h.repair()
	if devices, err := h.mapper.List(guard.Prefix); err != nil || len(devices)+len(h.arrays.All())+len(h.api.warnings) > 0 {
		t.Errorf("devices %+v, arrays %+v, reports %q: %v", devices, h.arrays.All(), h.api.warnings, err)
	}
}

func TestTheNextStageFinishesAGuard(t *testing.T) {
	eachKill(t, needGuard, func(h *host) error { return h.stage() }, func(_ *testing.T, h *host) {
		h.must(h.stage())
		h.wantStaged()
		h.wantGuarded()
	})
}

func TestAnUnstageRemovesAGuardThatIsNotComplete(t *testing.T) {
	eachKill(t, needGuard, func(h *host) error { return h.stage() }, func(_ *testing.T, h *host) {
		h.must(h.unstage())
		h.wantNothing()
	})
}

func TestTheNextUnstageRemovesTheRestOfAGuard(t *testing.T) {
	staged := func(h *host) error {
		h.guards = guard.Available
		return h.stage()
	}
	eachKill(t, staged, (*host).unstage, func(_ *testing.T, h *host) {
		h.must(h.unstage())
		h.wantNothing()
	})
}

func TestAGuardLiesAboveLUKS(t *testing.T) {
	h := newHost(t)
	h.guards = guard.Available
	h.must(h.stage(encrypted("secret")))
	h.wantGuarded()
	mappings, err := h.crypt.List(uid)
	h.must(err)
	for member := range h.arrays.All() {
		if base, _ := h.deviceOf(member); base.Backing != mappings[0].Number {
			t.Errorf("the array lies on %+v, and LUKS is %+v", base, mappings[0])
		}
	}
	h.must(h.unstage())
	h.wantNothing()
}

func TestTheNextExpansionFinishesThatOfAGuard(t *testing.T) {
	grown := func(h *host) error {
		h.guards = guard.Available
		defer h.growTarget()
		return errors.Join(h.stage(), h.publish())
	}
	expand := func(h *host) error {
		_, err := h.expand()
		return err
	}
	eachKill(t, grown, expand, func(t *testing.T, h *host) {
		if size, err := h.expand(); err != nil || size != newSize || h.device().Size != newSize {
			t.Errorf("expanded to %d bytes, and pods have %d: %v", size, h.device().Size, err)
		}
		h.wantGuarded()
	})
}

func TestAVolumeWithoutItsGuardSaysWhatToDo(t *testing.T) {
	for advice, support := range map[string]guard.Support{"To protect the volume, stop all pods": guard.Available, "load the kernel module raid0": guard.Unavailable} {
		h := newHost(t)
		h.must(h.stage())
		h.guards = support
		h.must(h.stage())
		h.wantStaged()
		stacks := h.stacks()
		for range 2 {
			if failure, err := stacks.Repair(t.Context(), theVolume); failure != "" || err != nil {
				t.Fatalf("the volume has failed: %s, %v", failure, err)
			}
		}
		if len(h.api.warnings) != 1 || !strings.Contains(h.api.warnings[0], advice) || len(h.api.failures) > 0 {
			t.Errorf("reported the warnings %q and the failures %q, want one warning with %q", h.api.warnings, h.api.failures, advice)
		}
		if got := h.health(); !slices.Equal(got, []string{"DEGRADED NoAlignmentGuard"}) {
			t.Errorf("its health is %q", got)
		}

		h.guards = guard.Available
		h.must(h.unstage())
		h.must(h.stage())
		h.wantGuarded()
	}
}

func TestAGuardIsRemovedOnANodeThatNeedsNoneAnyMore(t *testing.T) {
	h := newHost(t)
	h.guards = guard.Available
	h.must(h.stage())
	h.guards = guard.Unnecessary
	h.must(h.stage())
	h.wantGuarded()
	h.must(h.unstage())
	h.wantNothing()
}
