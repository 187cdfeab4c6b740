# The list of servers for provision.sh: reading it, checking it, and looping over it.

# Prints a text file without a byte order mark and carriage returns, and with an end to its last line.
plain_text() {
  LC_ALL=C tr '\r' ' ' < "$1" | LC_ALL=C sed "1s/^$(printf '\357\273\277')//"
  echo
}

# Reads the file $1 into $work/list, where each line starts with its number in the file. Sets $count.
read_list() {
  list=$1
  [ -f "$list" ] || refuse "there is no file $list. $0 --help shows its format."
  LC_ALL=C tr -d '\000' < "$list" | cmp -s - "$list" || refuse "save $list as UTF-8."

  plain_text "$list" | LC_ALL=C awk '{ sub(/#.*/, "") } NF { print NR, $0 }' > "$work/list"
  each_server check_line

  count=$number
  [ "$count" = 1 ] || [ "$count" -ge 3 ] || refuse "$list has $count servers. List one, or at least three for a cluster."
}

# Runs a command for each server, with the variables of its line, its $number from 1, and its directory $kit.
each_server() {
  number=0
  while read -r line name login store options <&3; do
    number=$((number + 1))
    place="$list, line $line: "
    address=${login#*@}
    kit=$work/$number
    read_options
    "$@" 3<&-
  done 3< "$work/list"
  place=
}

read_options() {
  zone='' private='' store_ca=''
  for option in $options; do
    case $option in
      zone=?*) zone=${option#*=} ;;
      private=?*) private=${option#*=} ;;
      store-ca=?*) store_ca=${option#*=} ;;
      *) refuse 'only zone=ZONE, private=ADDRESS and store-ca=FILE may follow the store.' ;;
    esac
  done
}

check_line() {
  [ -n "$store" ] || refuse 'write a name, a login and a store, such as: n1 admin@203.0.113.1 mariadb'
  check_node
  case ${login%@*} in '' | -* | *[!A-Za-z0-9._-]*) refuse 'USER may contain only letters, digits and . _ -' ;; esac
  case $private in *[!0-9.]*) refuse 'private= takes an IPv4 address.' ;; esac
  [ -z "$store_ca" ] || [ -f "$store_ca" ] || refuse "there is no file $store_ca."
  read_store_url

  claim "name $name" "two servers have the name $name."
  claim "address $address" "two servers have the address $address."
  database=${store_url%%\?*}
  case ${database##*@} in
    '' | sqlite:* | /* | localhost[:/]* | 127.0.0.1[:/]*) ;;
    *) claim "database ${database##*@}" "each node needs its own database. Write {node} into its name in $store." ;;
  esac
}

# Sets $store_url. It is empty for mariadb, because that password never leaves the server.
read_store_url() {
  case $store in
    mariadb) store_url= ;;
    sqlite) store_url=sqlite:/var/lib/chasqui/chasqui.db ;;
    *://*) refuse "put the store's URL into a file that only you can read, and name that file here." ;;
    *)
      [ -f "$store" ] || refuse "the store must be mariadb, sqlite or a file with a URL. There is no file $store."
      store_url=$(plain_text "$store" | sed -E "s/^[[:space:]]+//; s/[[:space:]]+\$//; /^\$/d; s/[{]node[}]/$name/g")
      case $store_url in
        *[[:space:]\"\'\\]*) refuse "$store must contain one URL. Write a space as %20, \" as %22, ' as %27 and \\ as %5C." ;;
        [a-z]*:/*) ;;
        *) refuse "$store must contain a URL such as mysql://USER:PASSWORD@HOST/chasqui_{node}." ;;
      esac
      ;;
  esac
}

# Refuses with the message $2 if another server has claimed the value $1.
claim() {
  printf '%s\n' "$1" >> "$work/claims"
  [ -z "$(sort "$work/claims" | uniq -d)" ] || refuse "$2"
}
