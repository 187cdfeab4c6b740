# The step that reports the facts for inspect-server.ts. It changes nothing.

# $1 is the server's private address, if the list has one.
inspect() {
  command -v apt-get > /dev/null || fail 'apt-get is missing'
  [ -d /run/systemd/system ] || fail 'systemd does not run'
  # An interrupted run may have left the node in the middle of a stop or restart.
  timeout 90 sh -c 'while [ -n "$(systemctl list-jobs --no-legend chasqui.service)" ]; do sleep 0.5; done' || true

  report processor dpkg --print-architecture
  report addresses private_addresses "$1"
  report seconds date +%s
  report packages installed_packages chasqui curl nftables mariadb-server default-jre-headless

  report_if data has_data
  report store-file cat /var/lib/chasqui/store.json
  report last-backup cat /var/lib/chasqui-last-backup.json
  report_if first-node test -f $etc/first-node
  report_if unfinished-restore test -f /etc/systemd/system/chasqui.service.d/unfinished-restore.conf

  report free-bytes df --block-size 1 --output=avail /opt
  report_if program test -d /opt/chasqui
  report_release installed /opt/chasqui
  report_release old /opt/chasqui.old
  report_release staged /opt/chasqui.staged

  report settings without_password $etc/chasqui.env
  report_if settings-recorded sha256sum --check $etc/chasqui.env.sha256
  report old-settings without_password $etc/chasqui.env.old
  report old-level cat $etc/feature-level.old

  report checksums sha256sum $etc/cluster.secret $etc/*.pem $etc/firewall.nft /usr/local/share/chasqui/store-ca.pem \
    /opt/zookeeper/conf/zoo.cfg /etc/systemd/system/zookeeper.service /etc/systemd/system/chasqui-firewall.service \
    /etc/systemd/system/nftables.service.d/chasqui.conf
  report certificate cat $etc/node.pem
  report ca cat $etc/ca.pem
  report loaded-certificate loaded_credential node.pem
  report loaded-ca loaded_credential ca.pem
  report_if running is_running chasqui
  report_if ready node_is_ready
  report_if chasqui-changed has_changed chasqui
  report_if zookeeper-changed has_changed zookeeper

  report_if zookeeper test -d /opt/zookeeper
  report_if zookeeper-data test -e /var/lib/zookeeper
  report myid cat /var/lib/zookeeper/myid
}

# Prints a name, and the output of a command in Base64: report NAME COMMAND
report() {
  fact=$1
  shift
  echo "$fact=$("$@" 2> /dev/null | base64 -w 0)"
}

# Reports a name if a command succeeds: report_if NAME COMMAND
report_if() {
  fact=$1
  shift
  [ "$(answer "$@")" = no ] || report "$fact" echo yes
}

report_release() {
  report "$1-manifest" cat "$2/package.json"
  report "$1-checksum" cat "$2/.archive-checksum"
}

private_addresses() {
  if [ -n "$1" ]; then
    ip -4 -o address show to "$1"
  else
    interface=$(ip -4 route show default | sed -n '1s/.* dev \([^ ]*\).*/\1/p')
    ip -4 -o address show dev "${interface:-lo}" scope global
  fi
}

installed_packages() {
  for package; do
    [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$package")" != installed ] || echo "$package"
  done
}

# Prints the copy of a file that systemd gave the running node at its start.
loaded_credential() {
  ! is_running chasqui || cat "/run/credentials/chasqui.service/$1" || cat "$etc/$1"
}
