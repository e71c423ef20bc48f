package drbd

import (
	"fmt"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	programs = "/var/tmp/drbd"
	// withDRBD begins each script that runs DRBD's programs.
	withDRBD = "export PATH=" + programs + ":$PATH; "
	// peerDevice is DRBD's on the primary.
	peerDevice = "/dev/drbd0"
	peerNQN    = "nqn.2026-01.org.example:drbd"
	inNvmet    = "cd /sys/kernel/config/nvmet; s=subsystems/" + peerNQN + "; p=ports/900; "
)

// peer is one resource of DRBD with protocol C. It lies on two volumes of DISTORT that no pod uses, so it has the same
// drives as a replica has, with their write caches in the same state.
type peer struct {
	*world.World
	backing []*world.Volume
}

func (p peer) address(node string) string {
	found, err := layout.FindIn(p.Lab.Nodes(), node)
	p.Must(err)
	return found.Address()
}

func (p peer) await(what, state string) {
	p.Until("DRBD "+what, primary, fmt.Sprintf("grep -c '%s' /proc/drbd || true", state), "1")
}

func (p peer) awaitHealthy() {
	p.await("has both sides", "cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C")
}

func startPeer(w *world.World) peer {
	p := peer{World: w}
	for node, other := range map[string]string{primary: secondary, secondary: primary} {
		class := map[string]string{"transport": "tcp", "node-selector": "kubernetes.io/hostname=" + node}
		v := w.Bound(w.Request(flow.Claim{Name: "drbd-" + node, Size: size, Block: true}, class))
		p.backing = append(p.backing, v)
		w.Unpack(prepare.StepDRBD, node, programs)
		w.On(node, withDRBD+fmt.Sprintf(`udevadm settle; disk=$(readlink -e %s); mkdir -p /var/lib/drbd /run/drbd /run/lock; modprobe drbd usermode_helper=/bin/true
drbdmeta --force 0 v08 $disk internal create-md; drbdmeta 0 v08 $disk internal apply-al
drbdsetup new-resource bench; drbdsetup new-minor bench 0 0; drbdsetup attach 0 $disk $disk internal
drbdsetup connect bench ipv4:%s:7789 ipv4:%s:7789 --protocol=C --ping-timeout=150 --timeout=90 --ko-count=0`, v.Device(), p.address(node), p.address(other)))
	}
	p.await("is connected", "cs:Connected")
	// New volumes read zero, so both sides are equal without a copy.
	w.On(primary, withDRBD+"drbdsetup new-current-uuid 0 --clear-bitmap=yes")
	p.await("is up to date", "ds:UpToDate/UpToDate")
	w.On(primary, withDRBD+"drbdsetup primary 0")
	p.awaitHealthy()
	return p
}

// withDevice calls use with the resource's device on a node. Another node than the primary gets it over NVMe/TCP.
func (p peer) withDevice(node string, use func(device string)) {
	if node == primary {
		use(peerDevice)
		return
	}
	p.On(primary, inNvmet+`mkdir $s $s/namespaces/1 $p; echo 1 >$s/attr_allow_any_host
echo `+peerDevice+` >$s/namespaces/1/device_path; echo 1 >$s/namespaces/1/enable
echo tcp >$p/addr_trtype; echo ipv4 >$p/addr_adrfam; echo `+p.address(primary)+` >$p/addr_traddr; echo 4499 >$p/addr_trsvcid
ln -s $PWD/$s $p/subsystems/`)
	p.On(node, "echo nqn="+peerNQN+",transport=tcp,traddr="+p.address(primary)+",trsvcid=4499,keep_alive_tmo=15 >/dev/nvme-fabrics")
	const disk = `lsblk -dpno NAME,MODEL | awk '$2 == "Linux" {print $1}'`
	p.Until("DRBD's disk is there", node, disk+" | wc -l", "1")
	use(p.On(node, disk))
	p.On(node, suite.Disconnect(peerNQN))
	p.On(primary, inNvmet+"rm $p/$s; rmdir $p $s/namespaces/1 $s")
}

func (p peer) stop() {
	for _, node := range []string{primary, secondary} {
		p.On(node, withDRBD+"udevadm settle; drbdsetup down bench; rmmod drbd")
	}
	p.Remove(p.backing...)
}
