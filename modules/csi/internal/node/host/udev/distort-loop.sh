# Installed by distort-csi, which replaces any change.
#
# DISTORT's udev rules run this script with the sysfs directory of a loop device, or of a partition of one.
# It succeeds if the loop device shows a volume of DISTORT. It opens no device, since that could hang.

# attribute reads a file of sysfs into $value. Each kind of device lacks the files of the other kinds.
attribute() { read -r value 2>/dev/null <"$1"; }

# is_volume succeeds if the block device with this sysfs directory is a part of a volume's stack.
is_volume() {
  # A path that was given in a container may lead back to the same loop device here.
  depth=$((depth + 1))
  if [ "$depth" -gt 8 ]; then
    false
  elif [ -e "$1/partition" ]; then
    is_volume "$1/.."
  elif attribute "$1/loop/backing_file"; then
    is_node_of_volume "$value"
  elif attribute "$1/dm/name"; then
    case $value in distort-*-????????-????-????-????-????????????*) ;; *) false ;; esac
  elif attribute "$1/device/subsysnqn"; then
    case $value in nqn.2026-02.io.distort:*) ;; *) false ;; esac
  else
    false
  fi
}

# is_node_of_volume succeeds if the backing file of a loop device is the device node of a volume.
is_node_of_volume() {
  case $1 in
  /dev/distort-*" (deleted)" | /distort-*" (deleted)")
    # The plugin deletes the node from which it has made a loop device. The path loses /dev when its container ends.
    ;;
  /dev/* | */volumeDevices/*)
    # No other file is examined, because it may be on a filesystem that hangs.
    set -- "${1% (deleted)}"
    [ -b "$1" ] || return
    number=$(stat -L -c '0x%t 0x%T' "$1") || return
    is_volume "/sys/dev/block/$((${number% *})):$((${number#* }))"
    ;;
  *)
    false
    ;;
  esac
}

depth=0
is_volume "$1"
