#!/bin/sh
# Copies settings, secret and certificate to a machine that has Chasqui in /opt/chasqui, and starts the service.
# Run it in the folder with certs/ and cluster.secret. It is safe to run again: changes apply at the next restart,
# and certificates also at a reload.
set -eu
[ $# = 2 ] || { echo "usage: $0 NAME ADDRESS" >&2; exit 2; }
name=$1 address=$2
machine=root@$address

ssh "$machine" mkdir -p -m 700 /etc/chasqui
scp -q certs/ca.pem cluster.secret "$machine:/etc/chasqui/"
scp -q "certs/node-$name.pem" "$machine:/etc/chasqui/node.pem"
scp -q "certs/node-$name.key.pem" "$machine:/etc/chasqui/node.key.pem"
sed "s/=n1\$/=$name/; s/10\.0\.0\.1:/$address:/" "$(dirname "$0")/chasqui.env" |
  ssh "$machine" 'cat > /etc/chasqui/chasqui.env'
ssh "$machine" systemctl enable --now /opt/chasqui/deploy/chasqui.service
