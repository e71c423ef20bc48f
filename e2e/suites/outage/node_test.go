package outage

import (
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// deviceAt is the kernel's name of the device that a pod has mounted.
func deviceAt(w *world.World, v *world.Volume) string {
	w.T.Helper()
	number := `awk '$5 == "` + flow.DataDir + `" {print $3}' /proc/self/mountinfo`
	return w.On(v.Node, "basename $(readlink /sys/dev/block/"+w.In(v.Name, number)+")")
}

func TestAnExt4ThatHasNotedAnErrorIsUsedAndExpanded(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	w.Provide(suite.Partition)
	v := w.Create(suite.Partition, "noted", "tcp", "ext4", "64Mi")
	w.Start(nodeA, v)
	sum := w.Write(v)
	w.On(nodeA, "echo lab >/sys/fs/ext4/"+deviceAt(w, v)+"/trigger_fs_error")
	w.Must(w.RequestSize(ctx, v.Claim, "128Mi"))
	w.Until("the kernel has refused the expansion", nodeA, "dmesg | grep -q 'online resizing is not allowed' && echo refused || true", "refused")
	w.Stop(v)
	w.Start(nodeA, v)
	w.MustHave(v, sum)
	if size, err := w.FilesystemMiB(ctx, v.Name); err != nil || size < 100 {
		t.Errorf("the filesystem has %d MiB, %v", size, err)
	}
	w.Finish(v)
}

// networkFirst stands in for systemd, which asks libmount too: it stops the network before it unmounts, unless
// every mount of a volume has the option _netdev.
const networkFirst = `stop() {
  sleep 4
  if findmnt --mtab -n -t ext4 -O no_netdev -o TARGET | grep -q kubelet; then ip link set eth0 down; fi
  exit
}
trap stop TERM; touch /run/waiting; while :; do sleep 1; done`

func TestAnOrderlyRebootOfAPodsNodeKeepsItsLastWrites(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	w.Provide(suite.Partition)
	v := w.Create(suite.Partition, "state", "tcp", "ext4", "64Mi")
	w.Start(nodeA, v)
	w.In(v.Name, "echo begun | dd of="+world.File+" conv=fsync 2>/dev/null")
	w.In(v.Name, "echo saved >>"+world.File)
	if marked := w.On(nodeA, "findmnt --mtab -n -t ext4 -O _netdev -o TARGET | grep -c kubelet || true"); marked != "2" {
		t.Errorf("libmount shows %s of the two mounts with _netdev", marked)
	}
	w.On(nodeA, "cat >/run/networking.sh <<'END'\n"+networkFirst+"\nEND\nsetsid -f sh /run/networking.sh </dev/null >/dev/null 2>&1; until [ -e /run/waiting ]; do sleep 1; done")
	_, err := w.Lab.Shutdown(ctx, nodeA, 10*time.Minute)
	w.Must(err)
	w.PowerOn(nodeA)
	w.Must(w.WaitRestarted(ctx, v.Name))
	if got := w.In(v.Name, `tr -d '\000' <`+world.File+" | xargs"); got != "begun saved" {
		t.Errorf("the file has %q", got)
	}
	w.Finish(v)
}
