package drbd

import (
	"encoding/json"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// job is one of fio.
type job struct{ title, options string }

var flushedWrite = job{"write 4 KiB and fdatasync", "--rw=randwrite --fdatasync=1 --ioengine=psync"}

var allJobs = []job{
	{"read 4 KiB", "--rw=randread"},
	{"read 1 MiB, 4 in flight", "--rw=read --bs=1m --iodepth=4"},
	{"write 4 KiB", "--rw=randwrite"},
	flushedWrite,
	{"write 4 KiB, 32 in flight", "--rw=randwrite --iodepth=32"},
	{"70 % reads of 4 KiB, 32 in flight", "--rw=randrw --rwmixread=70 --iodepth=32"},
	{"write 1 MiB, 4 in flight", "--rw=write --bs=1m --iodepth=4"},
}

// runFio runs the jobs in the volume's pod, which gets a node for each of the two devices of its host.
func runFio(w *world.World, v *world.Volume, jobs []job, ours, drbd string) (all []speeds) {
	fio := func(device, options string) float64 {
		out := w.In(v.Name, "fio --name=job --thread --direct=1 --ioengine=libaio --bs=4k --size=32m --disk_util=0 --eta=never --max-jobs=8 "+
			"--clocksource=clock_gettime --output-format=json --filename="+device+" "+options)
		var report struct {
			Jobs [1]struct{ Read, Write struct{ IOPS float64 } }
		}
		w.Must(json.Unmarshal([]byte(out[max(0, strings.IndexByte(out, '{')):]), &report))
		return report.Jobs[0].Read.IOPS + report.Jobs[0].Write.IOPS
	}
	for _, device := range []string{ours, drbd} {
		number := w.On(v.Node, "tr : ' ' </sys/class/block/"+path.Base(device)+"/dev")
		w.In(v.Name, "mknod "+device+" b "+number)
		fio(device, "--rw=write --bs=1m --iodepth=4")
	}
	for _, j := range jobs {
		s := inTurns(ours, drbd, func(device string) float64 { return fio(device, "--time_based --runtime=2 "+j.options) })
		w.T.Logf("on %s, %s: %.0f and DRBD %.0f a second", v.Node, j.title, s.ours, s.drbd)
		all = append(all, s)
	}
	return all
}

// The workload's image has no PostgreSQL, so it runs on the pod's node.
const (
	home = "/var/tmp/postgres"
	// asPostgres begins a command of the database's user. The shell's variable d names the folder with data and socket.
	asPostgres = "setpriv --reuid=65534 --regid=65534 --clear-groups env -C " + home + " LD_LIBRARY_PATH=" + home +
		" PATH=" + home + "/" + prepare.PostgresPrograms + ":/usr/bin:/bin PGHOST=$d PGDATA=$d/data PGDATABASE=postgres "
	startServer = `pg_ctl start -t 3600 -l $d/log -o "-k $d -c listen_addresses= -c jit=off -c max_wal_size=16MB -c min_wal_size=4MB ` +
		`-c shared_buffers=8MB -c max_connections=10 -c autovacuum=off" >/dev/null 2>&1`
	stopServer = "pg_ctl stop -t 3600"
)

// runPgbench puts an ext4 with the same database on each device, and measures transactions a second with four clients.
func runPgbench(w *world.World, node, ours, drbd string) speeds {
	on := func(device, script string) string {
		return w.On(node, fmt.Sprintf("d=%s/%s; %s", home, path.Base(device), script))
	}
	w.Unpack(prepare.StepPostgres, node, home)
	on("template", "mkdir $d; chown nobody $d; "+asPostgres+"initdb --no-sync --no-locale --wal-segsize=1")
	on("template", asPostgres+startServer+"; "+asPostgres+"pgbench -iq -I dtGp 2>&1; "+asPostgres+stopServer)
	for _, device := range []string{ours, drbd} {
		on(device, "mkfs.ext4 -qF -b 4096 -E nodiscard,lazy_itable_init=0 "+device+"; mkdir $d; mount "+device+" $d; chown nobody $d; cp -a "+home+"/template/data $d; sync -f $d")
		on(device, asPostgres+startServer)
	}
	s := inTurns(ours, drbd, func(device string) float64 {
		rate, err := strconv.ParseFloat(on(device, asPostgres+"pgbench -n -c 4 -T 6 | awk '$1 == \"tps\" {print $3}'"), 64)
		w.Must(err)
		return rate
	})
	w.T.Logf("on %s, pgbench: %.0f and DRBD %.0f a second", node, s.ours, s.drbd)
	for _, device := range []string{ours, drbd} {
		on(device, asPostgres+stopServer+"; umount $d")
	}
	w.On(node, "rm -r "+home)
	return s
}
