#!/bin/sh
# Boots a server for with-servers.ts, in a new mount namespace: boot-server.sh IMAGE DIRECTORY NETWORK PUBLIC-KEY SIZE
# Its changes to the image stay in memory, up to SIZE. It loses power when the input of this script closes.
set -eu
image=$1 directory=$2 network=$3 key=$4 size=$5
name=$(basename "$network")

mkdir -p "$directory" /run/systemd/nspawn
mount -t tmpfs tmpfs /run/systemd/nspawn
mount -t tmpfs -o "size=$size" tmpfs "$directory"
cd "$directory"
mkdir -m 755 changes work root
mount -t overlay overlay -o "lowerdir=$image,upperdir=changes,workdir=work" root
install -D -m 644 "$key" root/home/admin/.ssh/authorized_keys

# Each systemd needs control groups of its own. They lie below those of this script.
groups=$(findmnt -nf -t cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/$name
if [ -d /sys/fs/cgroup/systemd ]; then
  groups="$groups /sys/fs/cgroup/systemd$(sed -n 's/.*:name=systemd://p' /proc/self/cgroup)/$name"
fi
mkdir $groups

boot() {
  for group in $groups; do
    echo 0 > "$group/cgroup.procs"
  done
  exec systemd-nspawn --quiet --boot --directory root --machine "$name" --network-namespace-path "$network" \
    --capability CAP_NET_ADMIN --register no --keep-unit --resolv-conf off --link-journal no --console passive \
    --setenv "CHASQUI_TEST_RUN=${CHASQUI_TEST_RUN-}"
}

power_off() {
  kill -9 $(find $groups -name cgroup.procs -exec cat {} +) 2> /dev/null || true
  for group in $groups; do
    timeout 60 sh -c 'until find "$0" -depth -type d -delete 2> /dev/null; do sleep 0.2; done' "$group"
  done
}

boot &
trap power_off EXIT
trap exit HUP INT TERM
cat > /dev/null
