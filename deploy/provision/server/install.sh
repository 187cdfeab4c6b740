# The steps that install packages and files. They restart nothing.

install_packages() {
  # A new cloud server may still be setting up its package sources.
  timeout 300 cloud-init status --wait > /dev/null 2>&1 || true

  quietly run_apt update
  quietly run_apt install --yes --no-install-recommends --no-remove "$@"
}

# Runs apt-get, and tries again for ten minutes while another program holds one of its locks.
run_apt() (
  umask 022
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=yes LC_ALL=C

  deadline=$(($(date +%s) + 600))
  until output=$(apt-get "$@" 2>&1); do
    case $output in *'Could not get lock'*) [ "$(date +%s)" -lt $deadline ] ;; *) false ;; esac || fail "$output"
    sleep 2
  done
)

# Installs a file, and records that its service needs a restart: put_file PATH MODE BASE64 SERVICE
put_file() {
  printf %s "$3" | base64 -d | replace_file "$1" "$2" "$4"
}

# Replaces a file with the input, in one step: replace_file PATH MODE SERVICE
replace_file() {
  mkdir -p -m 700 $etc
  (umask 022 && mkdir -p "$(dirname "$1")")
  [ -z "$3" ] || touch "/run/$3.changed"

  cat > "$1.new"
  chmod "$2" "$1.new"
  sync "$1.new"
  mv "$1.new" "$1"
  sync "$(dirname "$1")"
}

# Installs the node's settings. With `recorded`, it records that they are the script's own: put_settings BASE64 [recorded]
put_settings() {
  printf %s "$1" | base64 -d | with_password | replace_file $etc/chasqui.env 600 chasqui

  rm -f $etc/chasqui.env.sha256
  [ -z "$2" ] || sha256sum $etc/chasqui.env > $etc/chasqui.env.sha256
}

# Copies the node's settings, and prints the path of the copy.
save_settings() {
  copy=$etc/chasqui.env.saved-$(date -u +%Y%m%dT%H%M%SZ)
  replace_file "$copy" 600 '' < $etc/chasqui.env
  echo "$copy"
}

# Fails if the release in a directory refuses these settings: check_settings DIRECTORY BASE64
check_settings() {
  draft=$(mktemp -p /run)
  trap 'rm -f "$draft"' EXIT
  # The first lines stand for those in chasqui.service.
  {
    echo "CHASQUI_NODE_CLUSTER_SECRET_FILE=$etc/cluster.secret"
    for use in PEER TLS; do
      echo "CHASQUI_NODE_${use}_CA=$etc/ca.pem"
      echo "CHASQUI_NODE_${use}_CERT=$etc/node.pem"
      echo "CHASQUI_NODE_${use}_KEY=$etc/node.key.pem"
    done
    printf %s "$2" | base64 -d | with_password
  } > "$draft"

  reason=$("$1/chasqui" serve --local-admin --data /var/lib/chasqui --config "$draft" --print-config 2>&1 > /dev/null) ||
    fail "the release in $1 refuses the settings, so they are not used. $(printf '%s\n' "$reason" | sed "s#$draft#chasqui.env#")"
}

enable_firewall() {
  quietly systemctl enable chasqui-firewall
  quietly systemctl reload-or-restart chasqui-firewall
}

# Creates the node's database $1 and its user. The package's defaults listen on loopback, and fsync each commit.
configure_mariadb() {
  [ -s $etc/mariadb.password ] || od -An -N16 -tx1 /dev/urandom | tr -d ' ' | replace_file $etc/mariadb.password 600 ''
  packet_bytes=67108864

  config=/etc/mysql/conf.d/chasqui.cnf
  lines=$(printf '[mysqld]\nmax_allowed_packet=%s' $packet_bytes)
  echo "$lines" | cmp -s - $config || echo "$lines" | replace_file $config 644 ''
  quietly systemctl enable --now mariadb

  quietly mariadb << END
SET GLOBAL max_allowed_packet = GREATEST(@@GLOBAL.max_allowed_packet, $packet_bytes);
CREATE DATABASE IF NOT EXISTS \`$1\`;
GRANT ALL ON \`$1\`.* TO chasqui_node@localhost IDENTIFIED BY '$(cat $etc/mariadb.password)';
END
}

# $1 is the id of this server's ZooKeeper.
enable_zookeeper() {
  [ -f /var/lib/zookeeper/myid ] || echo "$1" | replace_file /var/lib/zookeeper/myid 600 ''
  quietly systemctl enable zookeeper
}

enable_node() {
  [ "$(readlink /usr/local/bin/chasqui)" = /opt/chasqui/chasqui ] || ln -sf /opt/chasqui/chasqui /usr/local/bin/
  quietly systemctl enable /opt/chasqui/deploy/chasqui.service
}

# Records that this server's data is that of a single node, although its settings may already name ZooKeeper.
mark_first_node() {
  touch $etc/first-node
}

unmark_first_node() {
  rm -f $etc/first-node
}
