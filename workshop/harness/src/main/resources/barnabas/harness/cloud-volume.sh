#!/usr/bin/env bash
# Mounts an emulated cloud volume, prints "ready", and removes the volume when the standard input ends.
# The input line "cut" cuts the power. "mount" unmounts the file system, restores the power, and mounts again.
# CloudVolume runs a copy of this script in a temporary folder, which the script deletes.
#   cloud-volume.sh TEMPORARY_FOLDER MOUNT_POINT xfs|ext4 MIB_PER_S IOPS LATENCY_US HAS_CACHE
set -euo pipefail
work=$1 mount_point=$2 file_system=$3 has_cache=$7
device=
settings=()

fail() { echo "$*" >&2; exit 1; }

# A loop device keeps its settings for its next user, so the previous values are restored at the end.
configure() {
  local file=/sys/block/${device##*/}/$1
  settings+=("$file=$(<"$file")")
  echo "$2" >"$file"
}

# If a process still has a file open, the kernel releases the device and the emulator when that process ends.
remove() {
  local setting
  set +e
  if [ -n "$device" ]; then
    ! mountpoint -q "$mount_point" || umount --lazy "$mount_point"
    for setting in "${settings[@]}"; do echo "${setting#*=}" >"${setting%%=*}"; done
    losetup --detach "$device"
  fi
  ! mountpoint -q "$work/volume" || umount --lazy "$work/volume"
  rm -f "$work"/{backing,volume,cloud-volume{,.c,.sh}}
  rmdir "$work"
}
trap remove EXIT
trap '' PIPE

[ "$(id -u)" -eq 0 ] || fail "it needs root"
(: </dev/fuse) 2>/dev/null || fail "it needs FUSE, but /dev/fuse can't be opened"
[ -c /dev/loop-control ] || fail "it needs loop devices, but /dev/loop-control is missing"
if ! hash gcc "mkfs.$file_system" || [ ! -d /usr/include/fuse3 ]; then
  fail "it needs gcc, libfuse3-dev and mkfs.$file_system; workshop/needs volume installs them"
fi

gcc -O2 -o "$work/cloud-volume" "$work/cloud-volume.c" -I/usr/include/fuse3 -lfuse3 -lm
truncate -s 24G "$work/backing"
case $file_system in
  xfs) mkfs.xfs -q "$work/backing" ;;
  ext4) mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$work/backing" ;;
esac
touch "$work/volume"
"$work/cloud-volume" "$work/backing" "$work/volume" "${@:4}"
device=$(losetup --find --show --direct-io=on "$work/volume")
# The kernel sends flushes only to a device with a volatile cache, which cloud volumes usually lack.
if [ "$has_cache" = 1 ]; then configure queue/write_cache 'write back'; else configure queue/write_cache 'write through'; fi
# The volume gets 3% of the machine's limit of dirty pages. A buffered writer is then slowed to the volume's
# bandwidth within seconds, as it is in a long run.
[ -e "/sys/block/${device##*/}/bdi/strict_limit" ] || fail "it needs Linux 6.2 or later"
configure bdi/max_ratio 3
configure bdi/strict_limit 1
mount -o noatime "$device" "$mount_point"
# Apache Kafka refuses a log directory with a folder that is not a partition.
rm -df "$mount_point/lost+found"
echo ready
while read -r command; do
  if [ "$command" = cut ]; then
    chmod 0 "$work/volume"
  else
    umount "$mount_point"
    blockdev --flushbufs "$device"
    chmod 600 "$work/volume"
    blockdev --flushbufs "$device"
    mount -o noatime "$device" "$mount_point"
  fi
  echo ready
done
