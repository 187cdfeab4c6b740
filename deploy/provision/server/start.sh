# The steps that start ZooKeeper and the node. Each step runs on all servers before the next one. So the services that do not
# serve start together, and those that serve restart one at a time.
patience_seconds=180

start_zookeeper() {
  [ -z "$myid" ] || zookeeper_serves || restart zookeeper
}

restart_zookeeper() {
  [ -n "$myid" ] || return 0

  ! has_changed zookeeper || restart zookeeper
  await zookeeper zookeeper_serves 'The servers must reach each other on the ports 2181, 2888 and 3888.'
}

# Lets a former single node create the cluster. If the empty nodes started first, they would create one without its data.
create_cluster() {
  [ -f $etc/first-node ] || return 0

  restart chasqui
  await_node
  rm $etc/first-node
}

start_node() {
  ! node_is_ready || return 0

  restart chasqui
  await chasqui node_listens 'Check its settings and its database.'
}

await_node() {
  await chasqui node_is_ready 'Each node must reach its database, and the other servers on the ports 2181 and 7471.'
}

restart_node() {
  has_changed chasqui || return 0

  await_replicas
  restart chasqui
  await_node
}

finish() {
  await_replicas
  say "ready at $(setting ADVERTISE)"
  rm -r "$PWD"
}

has_changed() {
  [ -f "/run/$1.changed" ]
}

restart() {
  if systemctl is-active --quiet "$1"; then
    say "restarting $1"
  else
    say "starting $1"
  fi

  quietly systemctl restart "$1"
  rm -f "/run/$1.changed"
}

zookeeper_serves() {
  echo srvr | curl -s --noproxy '*' --max-time 5 "telnet://$host:2181" | grep -q '^Mode:'
}

# A node listens once it has opened its store. In a new cluster, it is ready only when the others run too.
node_listens() {
  ss --listening --tcp --processes | grep -q "pid=$(systemctl show --property MainPID --value chasqui),"
}

# Asks this server's own node whether it is ready. Its certificate may have expired, and no secret is sent.
node_is_ready() {
  curl -sf --noproxy '*' --max-time 10 --insecure -o /dev/null "https://$host:$(port_of ADVERTISE)/readyz"
}

# Waits until a command succeeds. Fails with the service's log if that exits or takes too long: await SERVICE COMMAND ADVICE
await() {
  deadline=$(($(date +%s) + patience_seconds))
  until $2; do
    if ! systemctl is-active --quiet "$1" || [ "$(date +%s)" -gt $deadline ]; then
      journalctl "_SYSTEMD_UNIT=$1.service" --lines 12 --output cat --no-pager >&2
      fail "$1 is not ready, and its log is above. $3"
    fi
    sleep 1
  done
}

# Logs root in as admin, and waits until all replicas are in sync.
await_replicas() {
  quietly /opt/chasqui/chasqui login --data /var/lib/chasqui
  timeout 1h /opt/chasqui/chasqui cluster status --wait --table > /dev/null ||
    fail 'the replicas are not in sync. chasqui why names the cause.'
}
