# The steps that start, stop and watch ZooKeeper and the node.
patience_seconds=180

has_changed() {
  [ -f "/run/$1.changed" ]
}

is_running() {
  systemctl is-active --quiet "$1"
}

restart() {
  quietly systemctl restart "$1"
  rm -f "/run/$1.changed"
}

stop() {
  quietly systemctl stop "$1"
}

# $1 is the server's private address.
zookeeper_serves() {
  echo srvr | curl -s --noproxy '*' --max-time 5 "telnet://$1:2181" | grep -q '^Mode:'
}

node_process() {
  systemctl show --property MainPID --value chasqui
}

# A node listens once it has opened its store.
node_listens() {
  ss --listening --tcp --processes | grep -q "pid=$(node_process),"
}

# Asks this server's own node whether it is ready. Its certificate may have expired, and no secret is sent.
node_is_ready() {
  # The settings file may already have another address.
  url=$(tr '\0' '\n' < "/proc/$(node_process)/environ" | sed -n 's/^CHASQUI_NODE_LISTEN=\([^,]*\).*/\1/p')
  curl -sf --noproxy '*' --max-time 10 --insecure -o /dev/null "${url%/}/readyz"
} 2> /dev/null

fail_with_log() {
  journalctl "_SYSTEMD_UNIT=$1.service" --lines 12 --output cat --no-pager >&2
  fail "$2"
}

# Waits until a command succeeds. Fails with the service's log if that exits or takes too long: await SERVICE COMMAND ADVICE
await() {
  deadline=$(($(date +%s) + patience_seconds))
  until $2; do
    if ! is_running "$1" || [ "$(date +%s)" -gt $deadline ]; then
      fail_with_log "$1" "$1 is not ready, and its log is above. $3"
    fi
    sleep 1
  done
}

# Fails unless the node is still the process $1.
require_process() {
  [ "$(node_process)" = "$1" ] || fail_with_log chasqui 'chasqui has exited, and its log is above.'
}

log_in() {
  quietly /opt/chasqui/chasqui login --data /var/lib/chasqui
}

cluster_status() {
  log_in
  timeout 60 /opt/chasqui/chasqui cluster status --json
}

# Waits up to $1 seconds until all replicas are in sync.
await_replicas() {
  log_in
  echo 'waiting for the replicas' >&2
  timeout "$1" /opt/chasqui/chasqui cluster status --wait --table > /dev/null
}
