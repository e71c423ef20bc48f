package outage

import (
	"bytes"
	"os/exec"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// afterNetwork has systemd load the node's mounts as units. It prints the number of the volume's mounts, and of
// those that are ordered after the network, and so are stopped before it. $1 is the file with their options.
const afterNetwork = `cd /var/tmp/systemd
LD_LIBRARY_PATH=usr/lib/x86_64-linux-gnu:usr/lib/x86_64-linux-gnu/systemd SYSTEMD_UNIT_PATH=$PWD/lib/systemd/system \
  unshare -m sh -ec "mount --no-mtab --bind $1 /run/mount/utab
    setpriv --reuid 65534 lib/systemd/systemd --test --system --no-pager --unit=umount.target" |
  awk '/-> Unit / {ours = /Unit var-lib-kubelet.*(globalmount|csi).*mount:$/}
    ours && /From .proc.self.mountinfo: yes/ {mounts++} ours && /After: network.target/ {after++} END {print mounts+0, after+0}'`

func TestSystemdUnmountsAVolumeBeforeItStopsTheNetwork(t *testing.T) {
	w := world.Open(t, namespace)
	files, err := exec.CommandContext(t.Context(), "tar", "-c", "-C", suite.Prepared(t, prepare.StepSystemd), "lib/systemd/systemd", "lib/systemd/system", "usr/lib/x86_64-linux-gnu").Output()
	w.Must(err)
	_, err = suite.Guest(t, w.Lab, nodeA).Pipe(t.Context(), bytes.NewReader(files), "sh", "-ec", "mkdir -p -m 755 /var/tmp/systemd /run/systemd; tar -x -C /var/tmp/systemd")
	w.Must(err)
	w.Provide(suite.Partition)
	v := w.Create(suite.Partition, "ordered", "tcp", "ext4", "64Mi")
	w.Start(nodeA, v)
	for options, want := range map[string]string{"/run/mount/utab": "2 2", "/dev/null": "2 0"} {
		if got := w.On(nodeA, "set -- "+options+"; "+afterNetwork); got != want {
			t.Errorf("with the options of %s, the mounts and those after the network are %q, want %q", options, got, want)
		}
	}
	w.On(nodeA, "rm -r /var/tmp/systemd /run/systemd")
	w.Finish(v)
}
