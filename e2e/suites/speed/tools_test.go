package speed

import "github.com/distort-io/distort/e2e/internal/suite"

// tools are the scripts with which an administrator does the work of a volume manager. They have
// the drive in $drive.
type tools struct {
	// prepare makes the layout, for up to $entries volumes, and fill the volumes of the numbers $first to $last, whose
	// devices are $prefix and the number.
	prepare, fill, prefix string
	// create makes the volume $n with $bytes, and remove erases and removes it.
	create, remove string
	// clone makes the volume $n as a copy of volume 1.
	clone string
	// activate makes all volumes ready for export, and deactivate undoes what the boot has done of that.
	activate, deactivate string
	// clear removes the layout with all its volumes.
	clear string
}

const (
	sfdisk      = `sfdisk --quiet --no-reread --no-tell-kernel `
	prepareLVM  = `vgcreate --setautoactivation n by_hand $drive`
	fillLVM     = `for i in $(seq $first $last); do echo lvcreate --yes --name v$i `
	removeLVM   = `lvremove --yes by_hand/v$n`
	lvmPrefix   = `/dev/by_hand/v`
	eraseVolume = `blkdiscard --force $prefix$n; `
	clearLVM    = `vgchange --activate n by_hand; wipefs --all --force $drive; blkdiscard --force $drive`
	activateLVM = `vgchange --activate y --monitor n by_hand`
)

var toolsOf = map[string]tools{
	suite.Partition.Name: {
		prepare: `printf "label: gpt\ntable-length: $entries\n" | ` + sfdisk + `$drive`,
		fill:    `for i in $(seq $first $last); do echo size=4MiB; done | ` + sfdisk + `--append $drive; partx --update $drive`,
		prefix:  `${drive}p`,
		create:  `echo "$n : size=$((bytes / 512))" | ` + sfdisk + `--append $drive; partx --update --nr $n $drive`,
		// udev opens a partition that was written to, for a moment.
		remove: eraseVolume + `udevadm settle --timeout 600; until partx --delete --nr $n $drive; do udevadm settle --timeout 600; done; ` + sfdisk + `--delete $drive $n`,
		clear:  `wipefs --all --force $drive; blkdiscard --force $drive; partx --delete $drive || [ ! -e ${drive}p1 ]`,
	},
	suite.LVM.Name: {
		prepare: prepareLVM, fill: fillLVM + `--size 4m by_hand; done | lvm`, prefix: lvmPrefix,
		create: `lvcreate --yes --name v$n --size ${bytes}b by_hand`, remove: eraseVolume + removeLVM, clear: clearLVM,
		activate: activateLVM,
	},
	suite.Thin.Name: {
		prepare: prepareLVM + `; lvcreate --extents 90%FREE --monitor n --thinpool pool by_hand`,
		fill:    fillLVM + `--virtualsize 4m --thinpool pool --monitor n by_hand; done | lvm`, prefix: lvmPrefix,
		create: `lvcreate --yes --name v$n --virtualsize ${bytes}b --thinpool pool --monitor n by_hand`, remove: removeLVM, clear: clearLVM,
		clone:    `lvcreate --yes --name v$n --type thin --setactivationskip n --monitor n by_hand/v1`,
		activate: activateLVM,
	},
	suite.Zvol.Name: zfsTools, suite.Dataset.Name: datasetTools,
}

// udev misses a new zvol now and then.
const awaitZvol = `until udevadm wait --timeout 60 $prefix$n; do udevadm trigger --sysname-match "zd*"; done`

// zfsTools have a pool in $drive.
var zfsTools = tools{
	prepare: `zfs create -o mountpoint=none -o sync=always $drive/v`,
	fill:    `for i in $(seq $first $last); do zfs create -V 4m $drive/v/$i; done; udevadm settle --timeout 600`,
	prefix:  `/dev/zvol/$drive/v/`,
	create:  `zfs create -V $bytes $drive/v/$n; ` + awaitZvol,
	remove:  `until zfs destroy $drive/v/$n; do udevadm settle --timeout 600; done`,
	clone:   `zfs snapshot $drive/v/1@$n; zfs clone -o refreservation=auto $drive/v/1@$n $drive/v/$n; ` + awaitZvol,
	clear:   `zfs destroy -R $drive/v`,
}

// datasetTools have a pool in $drive.
var datasetTools = tools{
	prepare:  `zfs create -o mountpoint=$prefix $drive/v`,
	fill:     `for i in $(seq $first $last); do zfs create -o refquota=4m -o refreservation=4m $drive/v/$i; done`,
	prefix:   `/var/tmp/by-hand/`,
	create:   `zfs create -o refquota=$bytes -o refreservation=$bytes $drive/v/$n`,
	remove:   zfsTools.remove,
	clone:    `zfs snapshot $drive/v/1@$n; zfs clone -o refquota=$bytes -o refreservation=$bytes $drive/v/1@$n $drive/v/$n`,
	clear:    zfsTools.clear,
	activate: `zfs mount -a`, deactivate: `zfs unmount -a`,
}
