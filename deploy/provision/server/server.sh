# The server's part of `provision.sh --servers`. Runs the step that its arguments name, as root, in the server's kit.
set -eu
umask 077
cd "$(dirname "$0")"

# The node's $name, its private address $host, those of all $peers, ZooKeeper's $myid if it runs here, and the fact $data.
. ./variables
. ./check.sh
. ./install.sh
. ./start.sh

etc=/etc/chasqui

say() {
  echo "$name: $1"
}

fail() {
  say "$1" >&2
  exit 1
}

# Runs a command, and shows its output only if it fails.
quietly() {
  "$@" > output 2>&1 || {
    tail -n 20 output >&2
    fail "this failed: $*"
  }
}

# Prints the value of CHASQUI_NODE_$1 in the file $2, by default in the new settings.
setting() {
  file=${2-chasqui.env}
  [ ! -f "$file" ] || sed -n "s/^CHASQUI_NODE_$1=//p" "$file" | tail -n 1
}

# Prints the port of the address in the setting $1.
port_of() {
  setting "$1" | sed 's/.*://'
}

is_cluster() {
  [ "$peers" != "$host" ]
}

uses_mariadb() {
  [ -z "$(setting STORE)" ]
}

# Prints the URL of the node's store. $1 is the password of the MariaDB on this server.
store_url() {
  if uses_mariadb; then
    echo "mysql://chasqui_node:$1@localhost/chasqui_node"
  else
    setting STORE
  fi
}

"$@"
