#!/bin/sh
# Builds the disks `fresh` and `prepared` for with-servers.ts: build-server-image.sh DIRECTORY SUITE
# Like Debian's cloud image, `fresh` has ssh and the user admin with sudo. Its only package source is a local directory.
# `prepared` also has the large packages that provision.sh would install. Neither has libatomic1 installed.
set -eu
work=$1.unfinished
image=$work/fresh
packages='curl nftables mariadb-server default-jre-headless'
rm -rf --one-file-system "$work"
mkdir -p "$image"

unshare --mount debootstrap --variant=minbase \
  --include=systemd-sysv,dbus,openssh-server,sudo,iproute2,apt-utils "$2" "$image"

# The host's apt knows the way to the mirror.
mkdir -p "$image/srv/packages/partial"
apt-get update -qq
apt-get install --yes --download-only --no-install-recommends \
  -o Dir::State::status="$image/var/lib/dpkg/status" -o Dir::Cache::archives="$image/srv/packages" $packages libatomic1

chroot "$image" sh -eu <<'END'
cd /srv/packages
rmdir partial
apt-ftparchive packages . > Packages
echo 'deb [trusted=yes] file:/srv/packages ./' > /etc/apt/sources.list
echo force-unsafe-io > /etc/dpkg/dpkg.cfg.d/unsafe-io
apt-get clean
rm -r /var/lib/apt/lists/*

echo server > /etc/hostname
echo '127.0.0.1 localhost server' > /etc/hosts
: > /etc/resolv.conf
: > /etc/machine-id

useradd --create-home --shell /bin/bash admin
echo 'admin ALL=(ALL) NOPASSWD:ALL' > /etc/sudoers.d/admin
END

cp -a "$image" "$work/prepared"
unshare --net --pid --fork --mount chroot "$work/prepared" sh -euc "
  mount -t proc proc /proc
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends $packages
  systemctl disable mariadb"

mv "$work" "$1"
