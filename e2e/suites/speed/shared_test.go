package speed

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// fileSteps have scripts that do something $n times in the current directory.
var fileSteps = []struct {
	name   string
	times  int
	script string
}{
	{"direct read of 4 KiB", 400, "dd bs=4k count=$n if=data iflag=direct of=/dev/null"},
	{"direct write of 4 KiB", 100, "dd bs=4k count=$n if=/dev/zero of=data oflag=direct conv=notrunc"},
	{"direct read of 1 MiB", 15, "dd bs=1M count=$n if=data iflag=direct of=/dev/null"},
	{"buffered write of 1 MiB", 15, "dd bs=1M count=$n if=/dev/zero of=data conv=notrunc,fsync"},
	{"create, write and remove a file", 30, "for i in $(seq $n); do echo line >small-$i; done; rm small-*"},
}

func TestSharedVolume(t *testing.T) {
	server := world.NodeA
	w := open(t)
	w.Configure(world.SharedVolumes, `sharedVolumes.nodeSelector.kubernetes\.io/hostname=`+server)
	w.Provide(suite.Partition)
	v := w.Share(flow.Claim{Name: name, Size: "64Mi"}, suite.Partition.Class("tcp", "ext4"))
	w.Start(w.consumer, v)
	guests := []string{server, w.consumer}
	ours := w.useFiles(guests, w.On(w.consumer, `awk '$3 == "nfs4" {print $2; exit}' /proc/mounts`))

	// The periodic work of DISTORT's server must not count for the other side, which also gets the kernel's delegations.
	const signalServer = "pkill -%s -f '[-]-mode=nfs-server'"
	w.On(server, fmt.Sprintf(signalServer, "STOP")+"; sysctl -q fs.leases-enable=1")
	guest, err := w.Lab.Guest(server)
	w.Must(err)
	w.Must(zpool.ServeNFS(t.Context(), guest))
	w.On(server, `files=$(echo $(awk '$2 ~ /globalmount$/ && $3 == "ext4" {print $2; exit}' /proc/mounts)/.distort-*/files)
mount --mkdir --bind $files /mnt/by-hand; exportfs -o rw,no_root_squash,no_subtree_check,fsid=0 '*:/mnt/by-hand'`)
	w.On(w.consumer, "mount --mkdir -t nfs4 "+w.Server(v).Status.HostIP+":/ /mnt/by-hand")
	byHand := w.useFiles(guests, "/mnt/by-hand")
	w.On(w.consumer, "umount /mnt/by-hand")
	w.On(server, "exportfs -ua; rpc.nfsd 0; pkill rpc.mountd; umount /mnt/by-hand; "+fmt.Sprintf(signalServer, "CONT"))

	rows := [][]string{{"step", "DISTORT", "by hand", "ratio", "by hand against itself"}}
	for i, step := range fileSteps {
		rows = append(rows, append([]string{step.name}, ours[i].comparison(byHand[i], thousand)...))
	}
	w.Publish(fmt.Sprintf(`A shared volume

Thousands of instructions on the nodes of the client and the server, as the lowest of %d turns. The other side is an nfsd
that exportfs has set up on the server's node for the same mounted volume, and that the client reaches without a Service.

%s`, turns, figures.Table(rows)))
	w.Finish(v)
}

// useFiles returns the cost of each of fileSteps in a directory of the consumer.
func (w bench) useFiles(guests []string, dir string) (all []cost) {
	w.On(w.consumer, "dd bs=1M count=16 if=/dev/urandom conv=fsync of="+dir+"/data")
	for _, step := range fileSteps {
		w.settle(guests)
		all = append(all, w.repetition(guests, turns, step.times, "cd "+dir+"; "+step.script))
	}
	return all
}
