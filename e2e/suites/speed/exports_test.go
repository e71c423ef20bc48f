package speed

// protocol has the scripts with which an administrator exports volumes and uses them. The storage
// node has $address, and the consumer $host.
type protocol struct {
	// On the storage node: open comes once, export is for the volumes $first to $last,
	// and the others, but for unexportAll, for the volume $n.
	open, export, admit, revoke, unexport, unexportAll string
	// On the consumer.
	firstStage, laterStage, unstage string
}

var overNVMe = protocol{
	open: openPort, export: exportAll, admit: admit, revoke: revoke, unexport: unexportOne, unexportAll: unexportAll,
	firstStage: connectOne + format + mountOne, laterStage: connectOne + mountOne, unstage: disconnect,
}

// overNFS exports a dataset when it admits a host.
var overNFS = protocol{
	open: ":", admit: `exportfs -o rw,no_subtree_check $host:$prefix$n`, revoke: `exportfs -u $host:$prefix$n`,
	firstStage: mountNFS, laterStage: mountNFS, unstage: `umount $at`,
}

const mountNFS = `mount --mkdir -t nfs4 $address:$prefix$n $at`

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
