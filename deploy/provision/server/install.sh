# The steps that install programs and write their settings. They restart nothing.

prepare_system() {
  install_packages
  install -d -m 700 $etc
  close_ports
}

has_package() {
  [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$1" 2> /dev/null)" = installed ]
}

install_packages() {
  wanted='curl nftables'
  ! uses_mariadb || wanted="$wanted mariadb-server"
  [ -z "$myid" ] || wanted="$wanted default-jre-headless"

  missing=
  for package in $wanted; do
    has_package "$package" || missing="$missing $package"
  done
  [ -n "$missing" ] || return 0

  say "installing$missing"
  # A new cloud server may still be setting up its package sources.
  timeout 300 cloud-init status --wait > /dev/null 2>&1 || true
  (
    umask 022
    export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=yes
    quietly apt-get update
    quietly apt-get install --yes --no-install-recommends --no-remove -o DPkg::Lock::Timeout=600 $missing
  )
}

# Lets only the listed servers reach ZooKeeper and the peer port. Listening on the private address is not enough,
# because the provider forwards the public address to it.
close_ports() {
  peer_port=$(port_of PEER_LISTEN)
  cat > $etc/firewall.nft << END
table inet chasqui
delete table inet chasqui
table inet chasqui {
  chain input {
    type filter hook input priority filter
    iif lo accept
    ip saddr { $peers } accept
    tcp dport { 2181, 2888, 3888, ${peer_port:-7471} } drop
  }
}
END

  install -m 644 chasqui-firewall.service /etc/systemd/system/
  install -D -m 644 nftables-drop-in.conf /etc/systemd/system/nftables.service.d/chasqui.conf
  quietly systemctl enable chasqui-firewall
  quietly systemctl reload-or-restart chasqui-firewall
}

# Unpacks the archive in the input as /opt/$1.
unpack() {
  say "installing /opt/$1"
  unfinished=/opt/$1.unfinished
  rm -rf "$unfinished"
  mkdir "$unfinished"

  tar -xzof - --strip-components 1 -C "$unfinished"
  chmod -R go+rX,go-w "$unfinished"
  sync --file-system "$unfinished"
  mv "$unfinished" "/opt/$1"
}

configure() {
  password=
  ! uses_mariadb || configure_mariadb
  [ -z "$myid" ] || configure_zookeeper
  configure_node
  sync --file-system $etc
}

# Installs a file if it has changed, and notes that its service needs a restart: update SERVICE MODE SOURCE TARGET
update() {
  ! cmp -s "$3" "$4" || return 0

  touch "/run/$1.changed"
  install -D -m "$2" "$3" "$4.new"
  mv "$4.new" "$4"
}

# Creates the node's database, and sets $password. The package's defaults listen on loopback, and fsync each commit.
configure_mariadb() {
  [ -s $etc/mariadb.password ] || od -An -N16 -tx1 /dev/urandom | tr -d ' ' > $etc/mariadb.password
  password=$(cat $etc/mariadb.password)
  packet_bytes=67108864

  printf '[mysqld]\nmax_allowed_packet=%s\n' $packet_bytes > mariadb.cnf
  install -m 644 mariadb.cnf /etc/mysql/conf.d/chasqui.cnf
  quietly systemctl enable --now mariadb

  quietly mariadb << END
SET GLOBAL max_allowed_packet = GREATEST(@@GLOBAL.max_allowed_packet, $packet_bytes);
CREATE DATABASE IF NOT EXISTS chasqui_node;
GRANT ALL ON chasqui_node.* TO chasqui_node@localhost IDENTIFIED BY '$password';
END
}

configure_zookeeper() {
  if [ ! -f /var/lib/zookeeper/myid ]; then
    mkdir -p /var/lib/zookeeper
    echo "$myid" > /var/lib/zookeeper/myid
  fi

  update zookeeper 644 zoo.cfg /opt/zookeeper/conf/zoo.cfg
  update zookeeper 644 zookeeper.service /etc/systemd/system/zookeeper.service
  quietly systemctl enable zookeeper
}

configure_node() {
  if is_cluster && [ "$data" = single ]; then
    touch $etc/first-node
  fi

  sed '/^CHASQUI_NODE_STORE=/d' chasqui.env > complete.env
  printf '%s\n' "CHASQUI_NODE_STORE=$(store_url "$password")" >> complete.env
  if [ -f store-ca.pem ]; then
    # The node's user cannot read /etc/chasqui.
    store_ca=/usr/local/share/chasqui/store-ca.pem
    update chasqui 644 store-ca.pem $store_ca
    echo "CHASQUI_NODE_STORE_CA=$store_ca" >> complete.env
  fi

  update chasqui 600 complete.env $etc/chasqui.env
  for credential in cluster.secret ca.pem node.pem node.key.pem; do
    update chasqui 600 $credential $etc/$credential
  done

  ln -sf /opt/chasqui/chasqui /usr/local/bin/
  quietly systemctl enable /opt/chasqui/deploy/chasqui.service
}
