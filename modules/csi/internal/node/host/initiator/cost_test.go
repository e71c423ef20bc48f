package initiator_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

func TestAConnectionCostsTheSameBeside500(t *testing.T) {
	k, i := onKernel(t)
	opens := initiator.CountOpens(k.Sysfs())
	var before, after unix.Rusage
	must(t, unix.Getrusage(unix.RUSAGE_CHILDREN, &before))
	connect := func(n int) int64 {
		v, to := exported(), target(portalA)
		v.NQN, v.UUID = fmt.Sprintf("%s%04x", nqn1[:len(nqn1)-4], n), fmt.Sprintf("%08x%s", n, uuid1[8:])
		to.NQN = v.NQN
		must(t, k.Export(v))
		must(t, i.Connect(t.Context(), to))
		_, err := i.Find(t.Context(), initiator.Identity{NQN: v.NQN, NSID: v.NSID, UUID: v.UUID})
		must(t, err)
		return opens.Swap(0)
	}
	first := connect(0)
	const others = 500
	for n := range others {
		dir := filepath.Join(k.Sysfs(), "class", "nvme-subsystem", fmt.Sprint("other", n)) // a name that the model leaves alone
		must(t, os.MkdirAll(dir, 0o755))
		must(t, os.WriteFile(filepath.Join(dir, "subsysnqn"), fmt.Append(nil, "nqn.2026-01.org.example:", n), 0o644))
	}
	// The name of each is read once in the life of the driver.
	if once, then := connect(1), connect(2); once != first+others || then != first {
		t.Errorf("%d and then %d opens beside %d connections, %d beside none", once, then, others, first)
	}
	t.Logf("%d opens in sysfs to connect and find the device", first)
	if first == 0 || first > 40 {
		t.Errorf("%d opens, want 1 to 40", first)
	}
	must(t, unix.Getrusage(unix.RUSAGE_CHILDREN, &after))
	if after != before {
		t.Error("a program was run")
	}
}
