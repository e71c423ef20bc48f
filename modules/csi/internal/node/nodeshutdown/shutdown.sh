#!/bin/sh
# DISTORT's node plugin writes this script, and systemd runs it when it stops distort-shutdown.service.
# It saves what pods have written to their volumes while the network is still up. Each wait has a limit,
# so that the host shuts down even if a storage node is unreachable.
set -u

grace_seconds=@GRACE_SECONDS@
kubelet=${0%/plugins/*}
sys=${DISTORT_SYS:-/sys}
proc=${DISTORT_PROC:-/proc}
run=${DISTORT_RUN:-/run}

# ours reports whether kubelet's file about a volume names DISTORT's driver.
ours() {
  grep -qs '"driverName": *"storage\.distort\.io"' "$1"
}

# pod_mounts prints where the filesystems of volumes are mounted for pods.
pod_mounts() {
  for volume in "$kubelet"/pods/*/volumes/kubernetes.io~csi/*; do
    if ours "$volume/vol_data.json"; then
      printf '%s\n' "$volume/mount"
    fi
  done
}

# pod_uids prints the UID of the pod for each use of a filesystem or a raw volume.
pod_uids() {
  pod_mounts | while read -r mount; do
    pod=${mount%/volumes/*}
    echo "${pod##*/}"
  done
  for device in "$kubelet"/plugins/kubernetes.io/csi/volumeDevices/*/dev/*; do
    if ours "${device%/dev/*}/data/vol_data.json" && [ "${device##*/}" != '*' ]; then
      echo "${device##*/}"
    fi
  done
}

# pod_process_lists prints the files that list the processes of those pods.
# The systemd cgroup driver writes the dashes of a UID as underscores.
pod_process_lists() {
  pod_uids | sort -u | tr - '?' | while read -r uid; do
    find "$sys/fs/cgroup" -path "*pod$uid*" -name cgroup.procs
  done
}

name_of() {
  name=
  { read -r name <"$proc/$1/comm"; } 2>/dev/null
}

# pod_processes prints the IDs of the pods' processes. It leaves out the pause process,
# whose end would kill all containers of a pod that shares its process namespace.
pod_processes() {
  # The list of a container that has ended is gone. cat goes on without it, where sort would print nothing.
  # shellcheck disable=SC2086 # the names of cgroups have no spaces
  cat /dev/null $process_lists 2>/dev/null | sort -u | while read -r pid; do
    if name_of "$pid" && [ "$name" != pause ]; then
      echo "$pid"
    fi
  done
}

# processes_named prints the IDs of the processes of a program.
processes_named() {
  for dir in "$proc"/[0-9]*; do
    if name_of "${dir##*/}" && [ "$name" = "$1" ]; then
      echo "${dir##*/}"
    fi
  done
}

# nfs_servers prints the IDs of the servers of shared volumes.
nfs_servers() {
  processes_named distort-csi | while read -r pid; do
    if grep -qsa -e --mode=nfs-server "$proc/$pid/cmdline"; then
      echo "$pid"
    fi
  done
}

# without_nfs_servers copies the names of the process lists that have no such server.
without_nfs_servers() {
  servers=$(nfs_servers)
  while read -r list; do
    if [ -z "$servers" ] || ! grep -qsxF "$servers" "$list"; then
      echo "$list"
    fi
  done
}

# still_running prints the ID of a background job until it has ended.
still_running() {
  if kill -0 "$1" 2>/dev/null; then
    echo "$1"
  fi
}

# read_clock sets now to the whole seconds since the host has booted.
read_clock() {
  IFS=. read -r now _ <"$proc/uptime"
}

# await SECONDS COMMAND... waits until the command prints nothing, and fails if that takes longer.
await() {
  read_clock
  deadline=$((now + $1))
  shift
  while left=$("$@") && [ -n "$left" ]; do
    read_clock
    if [ "$now" -gt "$deadline" ]; then
      # shellcheck disable=SC2086 # one line for all IDs
      echo "These processes have not ended in time:" $left
      return 1
    fi
    sleep 1
  done
}

# terminate SECONDS COMMAND... sends SIGTERM to the processes that the command prints, and waits for their end.
# systemd may be stopping their containers already, and many programs give up their work at a second SIGTERM.
terminate() {
  limit=$1
  shift
  stopping=$(systemctl list-units --type=scope --state=deactivating --plain --full --no-legend | cut -d ' ' -f 1)
  for target in $("$@"); do
    if [ -z "$stopping" ] || ! grep -qsF "$stopping" "$proc/$target/cgroup"; then
      kill -s TERM "$target" 2>/dev/null
    fi
  done
  await "$limit" "$@"
}

kill_pods() {
  for target in $(pod_processes); do
    kill -s KILL "$target" 2>/dev/null
  done
  await 5 pod_processes
}

# in_background SECONDS COMMAND... is for I/O, which no signal interrupts while its storage is unreachable.
in_background() {
  limit=$1
  shift
  "$@" &
  await "$limit" still_running $!
}

# A volume that no pod has mounted any more can be closed by the plugin, so that its replicas stay equal.
unmount_and_flush() {
  pod_mounts | while read -r mount; do
    volume=${mount%/mount}
    for sub_path in "${volume%/volumes/*}/volume-subpaths/${volume##*/}"/*/*; do
      if [ "${sub_path##*/}" != '*' ]; then
        umount --no-canonicalize "$sub_path"
      fi
    done
    umount --no-canonicalize "$mount"
  done
  sync
}

# stop_waiting_for_targets does the essential part of the plugin's work, in case the plugin was not running.
# LVM's units read all devices after the network has stopped, and would wait for the volumes for ever.
stop_waiting_for_targets() {
  for controller in "$sys"/class/nvme/*; do
    if grep -qs '^nqn\.2026-01\.io\.distort:host-' "$controller/hostnqn"; then
      echo 0 >"$controller/ctrl_loss_tmo"
    fi
  done
  dmsetup ls --target multipath 2>/dev/null | while read -r device _; do
    case $device in
    distort-*) dmsetup message "$device" 0 fail_if_no_path ;;
    esac
  done
}

if [ "$(systemctl is-system-running)" != stopping ]; then
  echo "The host is not shutting down, so the pods keep running"
  exit 0
fi

echo "Stopping the pods that use DISTORT volumes"
process_lists=$(pod_process_lists | without_nfs_servers)
terminate "$grace_seconds" pod_processes || kill_pods
in_background 30 unmount_and_flush

# The pods of this node needed these servers for their last writes.
if [ -n "$(nfs_servers)" ]; then
  echo "Stopping the servers of shared volumes"
  touch "$run/distort-clients-stopped" # a server that systemd is stopping already waits for this file
  terminate 20 nfs_servers
  in_background 10 sync
fi

# From now on, I/O to unreachable storage fails, and so the next flush ends.
echo "Stopping the node plugin"
touch "${0%/*}/pods-stopped" # a plugin that systemd is stopping already waits for this file
terminate 60 processes_named distort-csi
in_background 30 stop_waiting_for_targets
in_background 300 sync

echo "Stopping the agent"
terminate 60 processes_named distort-agent
exit 0
