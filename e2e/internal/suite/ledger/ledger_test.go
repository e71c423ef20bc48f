package ledger_test

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite/ledger"
)

func TestCheck(t *testing.T) {
	before, err := ledger.Parse(2, "has 0 1 60\nhas 5 1 5\nbegun\nwrote 0\nflushed 0\nwrote 1\nwrote 2")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		found      string
		orderly    bool
		violations int
	}{
		"all is there":                       {"has 0 2 0\nhas 1 2 1\nhas 2 2 2\nhas 5 1 5\n", true, 0},
		"a crash loses what was not flushed": {"has 0 2 0\nhas 5 1 5\n", false, 0},
		"an orderly end loses a write":       {"has 0 2 0\nhas 5 1 5\n", true, 1},
		"a flushed write is lost":            {"has 0 1 60\nhas 5 1 5\n", false, 1},
		"an old write has landed":            {"has 0 2 0\nhas 5 1 65\nhas 6 1 66\n", false, 2},
	} {
		now, err := ledger.Parse(3, c.found+"begun\n")
		if got := ledger.Check(before, now, c.orderly); err != nil || len(got) != c.violations {
			t.Errorf("%s: %q, %v; want %d violations", name, got, err, c.violations)
		}
	}
	if _, err := ledger.Parse(3, "has 1 2 2\n"); err == nil {
		t.Error("a write in the wrong slot passes")
	}
}

func TestAWriteThatIsLostUnderARunningPodIsFound(t *testing.T) {
	const all = "flushed 71\nreads 0 2 60 1 2 61 2 2 62 3 2 63 4 2 64 5 2 65 6 2 66 7 2 67 8 2 68 9 2 69 10 2 70 11 2 71\n"
	if _, err := ledger.Parse(2, all); err != nil {
		t.Error(err)
	}
	for _, found := range []string{"3 2 3 ", ""} {
		if _, err := ledger.Parse(2, strings.Replace(all, "3 2 63 ", found, 1)); err == nil {
			t.Errorf("%q in place of write 63 passes", found)
		}
	}
}

func TestTheFirstErrorIsKeptAndWrongDataIsAViolation(t *testing.T) {
	if log, err := ledger.Parse(1, "round 9000\nround 4000\nerror fio: EIO\nerror exit status 1\n"); err != nil || log.Error != "fio: EIO" || log.Rounds != 2 {
		t.Errorf("got %+v, %v", log, err)
	}
	if _, err := ledger.Parse(1, "corrupt cold reads: wrong data\n"); err == nil {
		t.Error("wrong data is accepted")
	}
}
