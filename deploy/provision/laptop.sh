# The laptop's part of `provision.sh --servers`. It gives each server a kit, which is a directory with server.sh and
# the server's own files. Then it calls the steps of server.sh. Secrets travel only through the input of ssh.
remote_kit=/run/chasqui-provision

provision_servers() {
  set -f
  umask 077
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' HUP INT TERM

  read_list "$1"
  peers='' zookeepers='' brokers='' members=''
  each_server inspect_server
  check_one_broker

  [ -s cluster.secret ] || create_secret
  each_server prepare_kit
  each_server step check

  # No server has changed before this line.
  each_server install_server
  each_server step start_zookeeper
  each_server step restart_zookeeper
  each_server step create_cluster
  each_server step start_node
  each_server step await_node
  each_server step restart_node
  each_server step finish
}

# Runs the shell command $1 as root on the server. The command must not contain a single quote.
as_root() {
  case $login in
    root@*) sudo= ;;
    *) sudo='sudo -n' ;;
  esac
  ssh -o ConnectTimeout=20 -o ServerAliveInterval=15 "$login" "$sudo sh -c '$1'"
}

# Runs the step $1 of server.sh, with the file $2 as its input.
step() {
  as_root "sh $remote_kit/server.sh $1" < "${2-/dev/null}" || {
    echo "$0: stopped at $name. Fix the cause, and run this command again." >&2
    exit 1
  }
}

# Prints a fact that inspect.sh has reported.
fact() {
  sed -n "s/^$1=\([a-z0-9.]*\)\$/\1/p" "$kit/facts"
}

runs_zookeeper() {
  [ "$count" -gt 1 ] && [ "$number" -le 3 ]
}

inspect_server() {
  mkdir "$kit"
  as_root "sh -s $private" < "$deploy/provision/inspect.sh" > "$kit/facts" ||
    refuse "cannot use $login. It must be Debian or Ubuntu, and this must work: ssh $login sudo -n true"

  host=$(fact host)
  check_private_address
  peers=${peers:+$peers,}$host

  [ "$(fact chasqui)" = installed ] || find_chasqui "$(fact processor)"
  if runs_zookeeper; then
    zookeepers=${zookeepers:+$zookeepers,}$host
    [ "$(fact zookeeper)" = installed ] || find_zookeeper
  fi

  case $(fact data) in
    single) brokers="$brokers $name" ;;
    member) members=${members:+$members,}$name ;;
  esac
}

check_private_address() {
  [ -n "$host" ] || refuse "$name has no ${private:-default route} on its interfaces. Give its address with private=ADDRESS."
  claim "host $host" "two servers have the private address $host."

  case $host in
    10.* | 192.168.* | 172.1[6-9].* | 172.2[0-9].* | 172.3[01].*) ;;
    *)
      [ "$count" = 1 ] || [ -n "$private" ] ||
        refuse "$host is a public address, and ZooKeeper does not encrypt. Add private=ADDRESS, in a network that you trust."
      ;;
  esac
}

check_one_broker() {
  set -- $brokers $members
  [ $# -le 1 ] || refuse "$1 and $2 are separate brokers, and their data cannot be merged. List only one of them."
  [ -z "$members" ] || [ "$count" -gt 1 ] || refuse "$members belongs to a cluster. List all its servers."
}

create_secret() {
  [ -z "$members" ] || refuse "cluster.secret is missing. Run this command in the directory with that file and certs/."

  # A new file gets the umask, which an empty one may not have.
  rm -f cluster.secret
  head -c 32 /dev/urandom | base64 > cluster.secret
}

prepare_kit() {
  host=$(fact host)
  cp -R "$deploy/provision/server/." cluster.secret "$kit"
  add_certificate
  add_settings

  myid=
  if runs_zookeeper; then
    myid=$number
    add_zoo_cfg
  fi
  echo "name=$name host=$host peers=$peers myid=$myid data=$(fact data)" > "$kit/variables"

  COPYFILE_DISABLE=1 tar --format ustar -cf "$kit.tar" -C "$kit" .
  as_root "umask 077 && rm -rf $remote_kit && mkdir $remote_kit && tar -xmof - -C $remote_kit" < "$kit.tar"
}

add_certificate() {
  # A CA without its key is the user's own.
  if [ -f certs/ca.key.pem ] || [ ! -f certs/ca.pem ]; then
    "$deploy/../chasqui" cert dev --nodes "$name" --host "$address" --host "$host" --out certs > /dev/null
  fi

  cp certs/ca.pem "$kit"
  for ending in pem key.pem; do
    [ -f "certs/node-$name.$ending" ] || refuse "certs/node-$name.$ending is missing. Create it with your CA, or restore certs/ca.key.pem."
    cp "certs/node-$name.$ending" "$kit/node.$ending"
  done
}

add_settings() {
  read_settings "$host"
  port=$(printf '%s\n' "$settings" | sed -nE 's#^CHASQUI_NODE_LISTEN=https://[^:,]+:([0-9]+).*#\1#p')
  [ -n "$port" ] || refuse "CHASQUI_NODE_LISTEN in $deploy/chasqui.env must start with https://HOST:PORT."
  put_setting ADVERTISE "https://$address:$port"

  if [ "$count" = 1 ]; then
    put_setting COORDINATOR standalone:
  else
    put_setting COORDINATOR "zookeeper://$zookeepers/chasqui"
  fi

  read_store_url
  put_setting STORE "$store_url"
  [ -z "$store_ca" ] || cp "$store_ca" "$kit/store-ca.pem"

  printf '%s\n' "$settings" > "$kit/chasqui.env"
}

add_zoo_cfg() {
  {
    sed '/^server\./d' "$deploy/zoo.cfg"
    echo "clientPortAddress=$host"
    echo "$zookeepers" | tr , '\n' | awk '{ print "server." NR "=" $0 ":2888:3888" }'
  } > "$kit/zoo.cfg"
}

install_server() {
  step prepare_system

  if [ "$(fact chasqui)" != installed ]; then
    find_chasqui "$(fact processor)"
    step 'unpack chasqui' "$archive"
  fi
  if runs_zookeeper && [ "$(fact zookeeper)" != installed ]; then
    find_zookeeper
    step 'unpack zookeeper' "$archive"
  fi

  step configure
}
