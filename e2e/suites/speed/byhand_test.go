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
	// clone makes the volume $n as a copy of volume 1.
	clone string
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
	clearLVM    = `vgremove --yes by_hand; wipefs --all --force $drive; blkdiscard --force $drive`
)

var toolsOf = map[v1alpha1.VolumeManager]tools{
	v1alpha1.VolumeManagerPartition: {
		prepare: `echo label: gpt | ` + sfdisk + `$drive`,
		fill:    `for i in $(seq $first $last); do echo size=4MiB; done | ` + sfdisk + `--append $drive; partx --update $drive`,
		prefix:  `${drive}p`,
		create:  `echo "$n : size=$((bytes / 512))" | ` + sfdisk + `--append $drive; partx --update --nr $n $drive`,
		// udev opens a partition that was written to, for a moment.
		remove: eraseVolume + `until partx --delete --nr $n $drive; do :; done; ` + sfdisk + `--delete $drive $n`,
		clear:  `wipefs --all --force $drive; blkdiscard --force $drive; partx --delete $drive || [ ! -e ${drive}p1 ]`,
	},
	v1alpha1.VolumeManagerLVM: {
		prepare: prepareLVM, fill: fillLVM + `--size 4m by_hand; done | lvm`, prefix: lvmPrefix,
		create: `lvcreate --yes --name v$n --size ${bytes}b by_hand`, remove: eraseVolume + removeLVM, clear: clearLVM,
	},
	v1alpha1.VolumeManagerLVMThin: {
		prepare: prepareLVM + `; lvcreate --extents 90%FREE --monitor n --thinpool pool by_hand`,
		fill:    fillLVM + `--virtualsize 4m --thinpool pool --monitor n by_hand; done | lvm`, prefix: lvmPrefix,
		create: `lvcreate --yes --name v$n --virtualsize ${bytes}b --thinpool pool --monitor n by_hand`, remove: removeLVM, clear: clearLVM,
		clone: `lvcreate --yes --name v$n --snapshot --setactivationskip n --monitor n by_hand/v1`,
	},
}

// zfsTools have a pool in $drive.
var zfsTools = tools{
	prepare: `zfs create -o mountpoint=none $drive/v`,
	fill:    `for i in $(seq $first $last); do zfs create -V 4m $drive/v/$i; done; until [ -b $prefix$last ]; do sleep .01; done`,
	prefix:  `/dev/zvol/$drive/v/`,
	create:  `zfs create -V $bytes $drive/v/$n; until [ -b $prefix$n ]; do sleep .01; done`,
	remove:  `until zfs destroy $drive/v/$n; do :; done`,
	clone:   `zfs snapshot $drive/v/1@$n; zfs clone -o refreservation=auto $drive/v/1@$n $drive/v/$n; until [ -b $prefix$n ]; do sleep .01; done`,
	clear:   `zfs destroy -R $drive/v`,
}

// datasetTools have a pool in $drive.
var datasetTools = tools{
	prepare: `zfs create -o mountpoint=$prefix $drive/v`,
	fill:    `for i in $(seq $first $last); do zfs create -o refquota=4m -o refreservation=4m $drive/v/$i; done`,
	prefix:  `/var/tmp/by-hand/`,
	create:  `zfs create -o refquota=$bytes -o refreservation=$bytes $drive/v/$n`,
	remove:  zfsTools.remove,
	clone:   `zfs snapshot $drive/v/1@$n; zfs clone -o refquota=$bytes -o refreservation=$bytes $drive/v/1@$n $drive/v/$n`,
	clear:   zfsTools.clear,
}

// hand works on a drive of its own, or in the pool.
type hand struct {
	*world
	tools
	protocol
	drive string
	// small says that the drive holds no tebibyte.
	small bool
	// volumes is how many stay on the drive.
	volumes int
}

// run returns the seconds of a script, without those of starting its shell.
func (h *hand) run(node, script string, first, last int, bytes int64) float64 {
	h.t.Helper()
	storage, err := layout.Find(storageNode)
	suite.Must(h.t, err)
	consumer, err := layout.Find(consumerNode)
	suite.Must(h.t, err)
	guest := h.storage
	if node != storageNode {
		guest = h.consumer
	}
	script = `drive=$1 address=$2 first=$3 last=$4 n=$4 bytes=$5 host=$6; prefix=` + h.prefix + "\n" + inTarget +
		"read -r began _ </proc/uptime\n{ " + script + "\n} >&2\nread -r ended _ </proc/uptime; echo $((${ended%.*}${ended#*.} - ${began%.*}${began#*.}))"
	ticks, err := strconv.ParseFloat(h.sh(guest, script, h.drive, storage.Address(), strconv.Itoa(first), strconv.Itoa(last), strconv.FormatInt(bytes, 10), consumer.Address()), 64)
	suite.Must(h.t, err)
	return max(ticks, 1) / 100
}

// add creates and exports volumes that stay, each tool with all of them at once.
func (h *hand) add(n int) {
	if h.volumes == 0 {
		h.run(storageNode, h.prepare+"; udevadm settle; "+h.open, 0, 0, 0)
	}
	h.volumes += n
	h.run(storageNode, h.tools.fill+"\n"+h.export, h.volumes-n+1, h.volumes, 0)
}

// life takes one volume through the steps.
func (h *hand) life(bytes int64, all costs) {
	do := func(step, node, script string) {
		h.measure(all, step, func() float64 { return h.run(node, script, h.volumes+1, h.volumes+1, bytes) })
	}
	do(created, storageNode, h.create+"\n"+h.export)
	do(attached, storageNode, h.admit)
	do(firstStaged, consumerNode, h.firstStage)
	do(unstaged, consumerNode, h.unstage)
	do(stagedAgain, consumerNode, h.laterStage)
	h.run(consumerNode, h.unstage, 0, h.volumes+1, 0)
	h.run(storageNode, h.revoke, 0, h.volumes+1, 0)
	do(deleted, storageNode, h.unexport+h.remove)
}
