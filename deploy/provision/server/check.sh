# The step that refuses a list which would damage what runs on this server. It changes nothing.

check() {
  check_programs
  [ "$data" != none ] && [ -f $etc/chasqui.env ] || return 0

  old_name=$(setting NAME $etc/chasqui.env)
  [ "${old_name:-$name}" = "$name" ] || fail "this server has the data of the node $old_name. Keep that name in the list."

  old_store=$(setting STORE $etc/chasqui.env)
  old_store=$(without_login "${old_store:-sqlite:/var/lib/chasqui/chasqui.db}")
  [ "$old_store" = "$(without_login "$(store_url '')")" ] ||
    fail "its store is $old_store, but the list names another. If you have moved the data, first change CHASQUI_NODE_STORE in $etc/chasqui.env."

  for shared in ca.pem cluster.secret; do
    [ ! -s "$etc/$shared" ] || cmp -s "$shared" "$etc/$shared" ||
      fail "$etc/$shared differs from yours. Use the directory with the certs/ and cluster.secret of this broker."
  done
}

check_programs() {
  ! has_package chasqui || fail 'the Debian package chasqui uses the same service and directories. Take a server without it.'

  [ ! -d /opt/chasqui ] || [ -d /opt/chasqui/deploy/provision ] ||
    fail '/opt/chasqui is an older release. Upgrade it first, as "Restart, and new versions" in deploy/README.md shows.'

  # The firewall's rules are the first file that these scripts write.
  if is_cluster && [ ! -f $etc/firewall.nft ]; then
    [ "$data" != member ] && [ ! -e /opt/zookeeper ] && [ ! -e /var/lib/zookeeper ] ||
      fail 'it has a ZooKeeper that was set up by hand. Use provision.sh NAME ADDRESS for this cluster.'
  fi

  if is_cluster && [ -f /var/lib/zookeeper/myid ]; then
    old_id=$(cat /var/lib/zookeeper/myid)
    [ "$old_id" = "$myid" ] || fail "it is ZooKeeper's server $old_id, so it must stay server $old_id of the list."
  fi
}

# Prints a URL without user, password and options.
without_login() {
  printf '%s\n' "$1" | sed 's#//.*@#//#; s/?.*//'
}
