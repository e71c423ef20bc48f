package replication

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/ledger"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// The workload's image has no PostgreSQL, so it runs on the pod's node, in the pod's mount of the volume.
const (
	home = "/var/tmp/postgres"
	data = home + "/volume/data"

	mountVolume = "mkdir -p " + home + "/volume; mount --bind /var/lib/kubelet/pods/*/volumes/kubernetes.io~csi/*/mount " + home + "/volume; chown nobody " + home + " " + home + "/volume"
	startServer = "pg_ctl start -t 3600 -l server.log -o '-k " + home + " -c listen_addresses= -c jit=off -c max_wal_size=32MB -c min_wal_size=8MB -c shared_buffers=4MB -c max_connections=10 -c autovacuum=off' >/dev/null 2>&1"
	// limitMemory puts the server into a cgroup, whose limit counts its page cache, and drops what the node has cached of the database.
	limitMemory = `cd ` + home + `; mkdir cgroup; mount -t cgroup2 none cgroup; echo +memory >cgroup/cgroup.subtree_control
mkdir cgroup/postgres; echo %d >cgroup/postgres/memory.max
server=$(head -1 volume/data/postmaster.pid); for pid in $server $(pgrep -P $server -f 'writer|checkpointer'); do echo $pid >cgroup/postgres/cgroup.procs; done
find volume/data/base -size +1M -exec dd if={} iflag=nocache count=0 status=none ';'`
	memory = 24 << 20
	// reads counts those of the pod's device.
	reads = "awk '{print $1}' /sys/dev/block/$(mountpoint -d " + home + "/volume)/stat"
	// load repeats short runs, each of which reports the commits that it was told of. It ends at the first error.
	// It needs a session of its own to outlive its command.
	load = `: >runs; setsid -w sh -c '(until [ -e stop ]; do pgbench -n -c 2 -R 20 -T 5 >>runs 2>&1 || { touch failed; break; }; done; touch stopped) >/dev/null 2>&1 &'`
	// committed prints the number of runs and of their commits.
	committed = `if [ -e failed ]; then tail runs server.log; else awk '/actually processed/ {runs++; sum += $NF} END {print runs+0, sum+0}' runs; fi`
	// balances prints the number of transactions, and whether each table has them all.
	balances = `psql -Atc "select count(*), sum(delta) = all(values ((select sum(abalance) from pgbench_accounts)),
((select sum(tbalance) from pgbench_tellers)), ((select sum(bbalance) from pgbench_branches))) from pgbench_history"`
)

// postgres runs a script as the database's user.
func postgres(w *world.World, script string) string {
	w.T.Helper()
	out, err := suite.Guest(w.T, w.Lab, world.NodeA).Output(w.T.Context(), "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "env", "-C", home,
		"PATH="+home+"/"+prepare.PostgresPrograms+":/usr/bin:/bin", "LD_LIBRARY_PATH="+home, "PGHOST="+home, "PGDATA="+data, "PGDATABASE=postgres", "sh", "-ec", script)
	w.Must(err)
	return strings.TrimSpace(out)
}

func commits(w *world.World) (runs, sum int) {
	w.T.Helper()
	text := postgres(w, committed)
	if _, err := fmt.Sscan(text, &runs, &sum); err != nil {
		w.T.Fatalf("pgbench has failed:\n%s", text)
	}
	return runs, sum
}

func number(w *world.World, text string) int {
	w.T.Helper()
	n, err := strconv.Atoi(text)
	w.Must(err)
	return n
}

// mustCommit waits for a whole run that begins after the call, and checks that its reads reach the volume.
func mustCommit(w *world.World) {
	w.T.Helper()
	ctx, cancel := context.WithTimeoutCause(w.T.Context(), ledger.StallLimit, ledger.ErrStalled)
	defer cancel()
	readsBefore := number(w, w.On(world.NodeA, reads))
	before, _ := commits(w)
	w.Must(w.Eventually(ctx, "pgbench goes on", func(context.Context) (string, error) {
		if now, _ := commits(w); now < before+2 {
			return fmt.Sprintf("%d runs, %d before", now, before), nil
		}
		return "", nil
	}))
	read := number(w, w.On(world.NodeA, reads)) - readsBefore
	if w.T.Logf("%d reads have reached the volume", read); read == 0 {
		w.T.Error("the database is served from the cache")
	}
}

func TestPostgreSQL(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-postgres"), t.Context()
	w.Unpack(prepare.StepPostgres, world.NodeA, home)
	b := w.Backends(world.Block)[0]
	w.Provide(b)
	v := w.Bound(w.Request(flow.Claim{Name: "database", Size: "160Mi"}, class(b, map[string]string{"node-selector": ""})))
	w.Start(world.NodeA, v)
	w.On(world.NodeA, mountVolume)
	postgres(w, "initdb --no-sync --no-locale --data-checksums --wal-segsize=1; sync -f "+data+"; "+startServer+"; pgbench -iq -I dtGp --fillfactor=25")
	if size := number(w, postgres(w, `psql -qAt -c checkpoint -c "select pg_table_size('pgbench_accounts')"`)); size < 2*memory {
		t.Fatalf("the accounts have %d bytes, and the server has %d of memory", size, memory)
	}
	w.On(world.NodeA, fmt.Sprintf(limitMemory, memory))
	postgres(w, load)
	mustCommit(w)

	w.Await(v, "has all its replicas", flow.Replicated)
	reader, other := v.Mirror.Status.Replicas[0].Node, v.Mirror.Status.Replicas[1].Node
	w.Part("the replica that serves reads loses power", func(w *world.World) {
		w.Must(w.Lab.PowerOff(ctx, reader))
		mustCommit(w)
	})
	w.Part("it is rebuilt", func(w *world.World) {
		w.PowerOn(reader)
		w.Await(v, "has all its replicas", flow.Replicated)
		mustCommit(w)
	})
	w.Part("the other replica migrates", func(w *world.World) {
		w.Distort("migrate", v.Volume, "--from", other, "--apply", "--wait=false")
		w.Await(v, "has migrated", flow.Settled)
		mustCommit(w)
	})

	postgres(w, "touch stop")
	w.Until("pgbench has ended", world.NodeA, "find "+home+" -maxdepth 1 -name stopped | wc -l", "1")
	_, told := commits(w)
	// Each replica has been rebuilt or moved by now, and the server recovers from what they have.
	postgres(w, "pg_ctl stop -t 3600 -m immediate")
	w.Must(w.DropCaches(ctx, world.NodeA))
	if got := postgres(w, startServer+"; "+balances); told == 0 || got != fmt.Sprintf("%d|t", told) {
		t.Errorf("pgbench has committed %d transactions, and the database has %q", told, got)
	}
	postgres(w, "pg_amcheck --install-missing --heapallindexed postgres; pg_ctl stop -t 3600")
	t.Logf("%d transactions are there, and pg_amcheck finds nothing", told)
	w.On(world.NodeA, "cd "+home+"; rmdir cgroup/postgres; umount cgroup volume; rm -r "+home)
	w.MustHeal(v)
	w.Stop(v)
	w.MustBeClean(v)
	w.Must(w.Kernels.Check(lab.DeviceError))
	w.Finish(v)
}
