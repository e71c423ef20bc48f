package speed

import (
	"strconv"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// tools are the scripts with which an administrator does the work of a volume manager. They have
// the drive in $drive.
type tools struct {
	// prepare makes the layout, and fill the volumes of the numbers $first to $last, whose
	// devices are $prefix and the number.
	prepare, fill, prefix string
	// create makes the volume $n with $bytes, and remove erases and removes it.
	create, remove string
	// clear removes the layout with all its volumes.
	clear string
}

const (
	sfdisk      = `sfdisk --quiet --no-reread --no-tell-kernel `
	prepareLVM  = `vgcreate by_hand $drive`
	fillLVM     = `for i in $(seq $first $last); do echo lvcreate --yes --name v$i `
	removeLVM   = `lvremove --yes by_hand/v$n`
	lvmPrefix   = `/dev/by_hand/v`
	eraseVolume = `blkdiscard --force $prefix$n; `
	clearLVM    = `vgremove --yes by_hand; blkdiscard --force $drive`
)

var toolsOf = map[v1alpha1.VolumeManager]tools{
	v1alpha1.VolumeManagerPartition: {
		prepare: `echo label: gpt | ` + sfdisk + `$drive`,
		fill:    `for i in $(seq $first $last); do echo size=4MiB; done | ` + sfdisk + `--append $drive; partx --update $drive`,
		prefix:  `${drive}p`,
		create:  `echo "$n : size=$((bytes / 512))" | ` + sfdisk + `--append $drive; partx --update --nr $n $drive`,
		// udev opens a partition that was written to, for a moment.
		remove: eraseVolume + `until partx --delete --nr $n $drive; do :; done; ` + sfdisk + `--delete $drive $n`,
		clear:  `blkdiscard --force $drive; partx --delete $drive || [ ! -e ${drive}p1 ]`,
	},
	v1alpha1.VolumeManagerLVM: {
		prepare: prepareLVM, fill: fillLVM + `--size 4m by_hand; done | lvm`, prefix: lvmPrefix,
		create: `lvcreate --yes --name v$n --size ${bytes}b by_hand`, remove: eraseVolume + removeLVM, clear: clearLVM,
	},
	v1alpha1.VolumeManagerLVMThin: {
		prepare: prepareLVM + `; lvcreate --extents 90%FREE --poolmetadatasize 64m --chunksize 1m --monitor n --thinpool pool by_hand`,
		fill:    fillLVM + `--virtualsize 4m --thinpool pool --monitor n by_hand; done | lvm`, prefix: lvmPrefix,
		create: `lvcreate --yes --name v$n --virtualsize ${bytes}b --thinpool pool --monitor n by_hand`, remove: removeLVM, clear: clearLVM,
	},
}

// zfsTools have a pool in $drive.
var zfsTools = tools{
	prepare: `zfs create -o mountpoint=none $drive/v`,
	fill:    `for i in $(seq $first $last); do zfs create -V 4m $drive/v/$i; done; until [ -b $prefix$last ]; do sleep .01; done`,
	prefix:  `/dev/zvol/$drive/v/`,
	create:  `zfs create -V $bytes $drive/v/$n; until [ -b $prefix$n ]; do sleep .01; done`,
	remove:  `until zfs destroy $drive/v/$n; do :; done`,
	clear:   `zfs destroy -r $drive/v`,
}

// The same for every volume manager.
const (
	handHost = handNQN + ":host"
	handPort = "4499"
	// inTarget also has what the scripts of the consumer need.
	inTarget = `t=/sys/kernel/config/nvmet; p=$t/ports/900; nqn=` + handNQN + `-$n; s=$t/subsystems/$nqn; at=/run/by-hand
`
	openPort = `mkdir $p; cd $p; echo tcp >addr_trtype; echo ipv4 >addr_adrfam; echo $address >addr_traddr; echo ` + handPort + ` >addr_trsvcid`
	// exportAll runs mkdir and ln once, however many volumes there are.
	exportAll = `all=; spaces=; i=$first
while [ $i -le $last ]; do all="$all $t/subsystems/` + handNQN + `-$i"; spaces="$spaces $t/subsystems/` + handNQN + `-$i/namespaces/1"; i=$((i + 1)); done
mkdir $all $spaces
for space in $spaces; do i=${space%/namespaces/1}; echo $prefix${i##*-} >$space/device_path; echo 1 >$space/enable; done
ln -s $all $p/subsystems/`
	unexportOne = `rm $p/subsystems/$nqn; rmdir $s/namespaces/1 $s; `
	admit       = `mkdir $t/hosts/` + handHost + `; ln -s $t/hosts/` + handHost + ` $s/allowed_hosts/`
	revoke      = `rm $s/allowed_hosts/` + handHost + `; rmdir $t/hosts/` + handHost
	connectOne  = `nvme connect -t tcp -a $address -s ` + handPort + ` -n $nqn -q ` + handHost + ` -I 3d1f0a52-6c1e-4b0f-9a57-0b7a1d2e4c01
until [ -b "$device" ]; do
  for d in /sys/block/nvme*; do case $d in *nvme*c*n*) continue;; esac; read -r name <$d/device/subsysnqn || continue; [ $name != $nqn ] || device=/dev/${d##*/}; done
done; `
	format      = `mkfs.ext4 -q $device; `
	mountOne    = `mount --mkdir $device $at`
	disconnect  = `umount $at; nvme disconnect -n $nqn`
	unexportAll = `cd $t; rm -f $p/subsystems/*; rmdir $p subsystems/` + handNQN + `-*/namespaces/1 subsystems/` + handNQN + `-*
udevadm settle; `
)

// hand works on a drive of its own.
type hand struct {
	*world
	tools
	drive string
	// volumes is how many stay on the drive.
	volumes int
}

// run returns the seconds of a script, without those of starting its shell.
func (h *hand) run(node, script string, first, last int, bytes int64) float64 {
	h.t.Helper()
	storage, err := layout.Find(storageNode)
	suite.Must(h.t, err)
	guest := h.storage
	if node != storageNode {
		guest = h.consumer
	}
	script = `drive=$1 address=$2 first=$3 last=$4 n=$4 bytes=$5; prefix=` + h.prefix + "\n" + inTarget +
		"read -r began _ </proc/uptime\n{ " + script + "\n} >&2\nread -r ended _ </proc/uptime; echo $((${ended%.*}${ended#*.} - ${began%.*}${began#*.}))"
	ticks, err := strconv.ParseFloat(h.sh(guest, script, h.drive, storage.Address(), strconv.Itoa(first), strconv.Itoa(last), strconv.FormatInt(bytes, 10)), 64)
	suite.Must(h.t, err)
	return max(ticks, 1) / 100
}

// add creates and exports volumes that stay, each tool with all of them at once, and returns the seconds.
func (h *hand) add(n int) float64 {
	if h.volumes == 0 {
		h.run(storageNode, h.prepare+"; udevadm settle; "+openPort, 0, 0, 0)
	}
	h.volumes += n
	return h.run(storageNode, h.tools.fill+"\n"+exportAll, h.volumes-n+1, h.volumes, 0)
}

// life takes one volume through the steps.
func (h *hand) life(bytes int64, all costs) {
	do := func(step, node, script string) {
		h.measure(all, step, func() float64 { return h.run(node, script, h.volumes+1, h.volumes+1, bytes) })
	}
	do(created, storageNode, h.create+"\n"+exportAll)
	do(attached, storageNode, admit)
	do(firstStaged, consumerNode, connectOne+format+mountOne)
	do(unstaged, consumerNode, disconnect)
	do(stagedAgain, consumerNode, connectOne+mountOne)
	h.run(consumerNode, disconnect, 0, h.volumes+1, 0)
	h.run(storageNode, revoke, 0, h.volumes+1, 0)
	do(deleted, storageNode, unexportOne+h.remove)
}
