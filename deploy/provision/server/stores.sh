# The steps that examine a node's store around a restore. They change nothing.
data=/var/lib/chasqui

# Prints the JSON of `storage info` for the store of a stopped node. $1 is the node's settings in Base64.
store_info() {
  draft=$(mktemp -p /run)
  trap 'rm -f "$draft"' EXIT
  printf %s "$1" | base64 -d | with_password > "$draft"

  timeout 60 /opt/chasqui/chasqui storage info --data $data --config "$draft" --json
}

# Succeeds if a node has started on the store, and no restore has replaced the store since.
has_served() {
  [ -f $data/store.json ] && ! grep -q '"isReplaced":true' $data/store.json
}

has_data() {
  has_served || [ -f $data/chasqui.db ]
}

# Fails unless no restore has changed the store, and none still runs: require_unchanged_store BASE64 WORK-DIRECTORY
# A restore marks the store before its first change, and deletes or replaces store.json before it removes that marker.
require_unchanged_store() {
  [ ! -e "$2" ] || fail 'the restore may still run'
  is_running chasqui || store_info "$1" > /dev/null
  has_served || fail 'the store is new or restored'
}

# Prints the number of the running broker's queues and topics.
count_queues_and_topics() {
  log_in
  queues=$(timeout 60 /opt/chasqui/chasqui queue list --json)
  topics=$(timeout 60 /opt/chasqui/chasqui topic list --json)
  printf '%s\n' "$queues" "$topics" | grep -c . || true
}

# Prints the directory in which this server's MariaDB keeps its tables.
mariadb_directory() {
  mariadb --batch --skip-column-names --execute 'SELECT @@datadir'
}
