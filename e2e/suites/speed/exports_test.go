package speed

import "github.com/distort-io/distort/e2e/internal/suite"

// protocol has the scripts with which an administrator exports volumes and uses them. The storage
// node has $address, and the consumer $host.
type protocol struct {
	// On the storage node: open comes once, export is for the volumes $first to $last,
	// and the others, but for unexportAll, for the volume $n.
	open, export, admit, revoke, unexport, unexportAll string
	// On the consumer.
	connect, mount, disconnect string
	// servesAll is true on the storage node when DISTORT serves $n volumes to a host each.
	servesAll string
}

func protocolOf(b suite.Backend) protocol {
	if b.Block {
		return overNVMe
	}
	return overNFS
}

var overNVMe = protocol{
	open: openPort, export: exportAll, admit: admit, revoke: revoke, unexport: unexportOne, unexportAll: unexportAll,
	connect: connectOne, mount: `mkfs.ext4 -q $device; mount --mkdir $device $at`, disconnect: `nvme disconnect -n $nqn`,
	// A volume whose device is still missing has a loop device in its place.
	servesAll: `t=/sys/kernel/config/nvmet; set -- $t/ports/*/subsystems/*; [ $# -ge $n ] && set -- $t/subsystems/*/allowed_hosts/* && [ $# = $n ] &&
[ $(cat $t/subsystems/*/namespaces/*/device_path | grep -vc loop) = $n ]`,
}

// overNFS exports a dataset when it admits a host.
var overNFS = protocol{
	admit: `exportfs -o rw,no_subtree_check $host:$prefix$n`, revoke: `exportfs -u $host:$prefix$n`, unexportAll: `exportfs -r; `,
	mount:     `mount --mkdir -t nfs4 $address:$prefix$n $at`,
	servesAll: `[ $(grep -c /fs/vol- /proc/mounts) -ge $n ] && [ $(grep -c vol- /var/lib/nfs/etab) -ge $n ]`,
}

const (
	handNQN  = "nqn.2026-01.org.example:by-hand"
	handHost = handNQN + ":host"
	handPort = "4499"
	// inTarget also has what the scripts of the consumer need.
	inTarget = `t=/sys/kernel/config/nvmet; p=$t/ports/900; nqn=` + handNQN + `-$n; s=$t/subsystems/$nqn; at=/run/by-hand
`
	openPort = `mkdir $p $t/hosts/` + handHost + `; cd $p; echo tcp >addr_trtype; echo ipv4 >addr_adrfam; echo $address >addr_traddr; echo ` + handPort + ` >addr_trsvcid`
	// exportAll runs mkdir and ln once, however many volumes there are.
	exportAll = `all=; spaces=; i=$first
while [ $i -le $last ]; do all="$all $t/subsystems/` + handNQN + `-$i"; spaces="$spaces $t/subsystems/` + handNQN + `-$i/namespaces/1"; i=$((i + 1)); done
mkdir $all $spaces
for space in $spaces; do i=${space%/namespaces/1}; echo $prefix${i##*-} >$space/device_path; echo 1 >$space/enable; done
ln -s $all $p/subsystems/`
	unexportOne = `rm $p/subsystems/$nqn; rmdir $s/namespaces/1 $s; `
	admit       = `ln -s $t/hosts/` + handHost + ` $s/allowed_hosts/`
	revoke      = `rm $s/allowed_hosts/` + handHost
	connectOne  = `nvme connect -t tcp -a $address -s ` + handPort + ` -n $nqn -q ` + handHost + ` -I 3d1f0a52-6c1e-4b0f-9a57-0b7a1d2e4c01
until [ -b "$device" ]; do
  sleep .5
  for d in /sys/block/nvme*; do case $d in *nvme*c*n*) continue;; esac; read -r name <$d/device/subsysnqn || continue; [ $name != $nqn ] || device=/dev/${d##*/}; done
done; `
	unexportAll = `cd $t; rm -f $p/subsystems/* subsystems/*/allowed_hosts/` + handHost + `
rmdir $p subsystems/` + handNQN + `-*/namespaces/1 subsystems/` + handNQN + `-* hosts/` + handHost + `
udevadm settle --timeout 600; `
)
