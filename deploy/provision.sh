#!/bin/sh
# Sets up servers over ssh, as README.md describes. It is safe to run again, in the directory with certs/ and cluster.secret.
set -eu
deploy=$(dirname "$0")
usage="usage: $0 --servers FILE
         Installs and starts everything on Debian or Ubuntu. FILE has one line for each server:
         NAME USER@ADDRESS mariadb|sqlite|URL-FILE [zone=ZONE] [private=ADDRESS] [store-ca=FILE]
       $0 NAME ADDRESS [ZONE]
         Copies settings, secret and certificate to a machine that has Chasqui in /opt/chasqui, and starts the service."

# The file and line that an error is about.
place=

refuse() {
  printf '%s\n' "$0: $place$1" >&2
  exit 2
}

# Checks $name, $address and $zone, which become part of a sed script and of ssh's arguments.
check_node() {
  case $name in '' | *[!A-Za-z0-9._-]*) refuse 'NAME may contain only letters, digits and . _ -' ;; esac
  case $address in '' | -* | *[!A-Za-z0-9._-]*) refuse 'ADDRESS must be a host name or an IPv4 address' ;; esac
  case $zone in *[!A-Za-z0-9._-]*) refuse 'ZONE may contain only letters, digits and . _ -' ;; esac
}

# Gives CHASQUI_NODE_$1 the value $2 in $settings.
put_setting() {
  settings=$(printf '%s\n' "$settings" | sed "/^CHASQUI_NODE_$1=/d"; printf '%s\n' "CHASQUI_NODE_$1=$2")
}

# Reads chasqui.env into $settings, for the node $name in $zone that listens on the host $1.
read_settings() {
  # Loopback and 0.0.0.0 stay: an @ hides them from the replacement.
  settings=$(sed -E "
    s/^(CHASQUI_NODE_NAME=).*/\\1$name/
    /^CHASQUI_NODE_STORE=/ s/[{]node[}]/$name/g
    /^CHASQUI_NODE_(LISTEN|PEER_LISTEN|PEER_ADVERTISE)=/ {
      s#(=|://)(127\\.0\\.0\\.1|0\\.0\\.0\\.0|localhost)#\\1@\\2#g
      s#(=|://)[A-Za-z0-9._-]+(:[0-9]|,|/|\$)#\\1$1\\2#g
      s#@##g
    }" "$deploy/chasqui.env")
  [ -z "$zone" ] || put_setting ZONE "$zone"
}

# Provisions one prepared machine. Changes apply at the node's next restart, and certificates also at a reload.
provision_node() {
  name=$1 address=$2 zone=${3-}
  check_node
  read_settings "$address"

  machine=root@$address
  ssh "$machine" mkdir -p -m 700 /etc/chasqui
  scp -q certs/ca.pem cluster.secret "$machine:/etc/chasqui/"
  scp -q "certs/node-$name.pem" "$machine:/etc/chasqui/node.pem"
  scp -q "certs/node-$name.key.pem" "$machine:/etc/chasqui/node.key.pem"
  printf '%s\n' "$settings" | ssh "$machine" 'cat > /etc/chasqui/chasqui.env'
  ssh "$machine" systemctl enable --now /opt/chasqui/deploy/chasqui.service
}

case $#:${1-} in
  1:--help | 1:-h)
    echo "$usage"
    ;;
  2:--servers)
    . "$deploy/provision/server-list.sh"
    . "$deploy/provision/archives.sh"
    . "$deploy/provision/laptop.sh"
    provision_servers "$2"
    ;;
  [23]: | [23]:[!-]*)
    provision_node "$@"
    ;;
  *)
    echo "$usage" >&2
    exit 2
    ;;
esac
