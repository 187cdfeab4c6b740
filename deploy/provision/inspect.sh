# Prints the facts about a server that laptop.sh needs, and changes nothing. $1 is its private address, if the list has one.
set -eu
command -v apt-get > /dev/null
[ -d /run/systemd/system ]

echo "processor=$(dpkg --print-architecture | sed s/amd64/x64/)"

if [ $# = 1 ]; then
  addresses=$(ip -4 -o address show to "$1")
else
  interface=$(ip -4 route show default | sed -n '1s/.* dev \([^ ]*\).*/\1/p')
  addresses=$(ip -4 -o address show dev "${interface:-lo}" scope global)
fi
echo "$addresses" | sed -n '1s/.* inet \([0-9.]*\).*/host=\1/p'

for program in chasqui zookeeper; do
  [ ! -d "/opt/$program" ] || echo "$program=installed"
done

if [ ! -f /var/lib/chasqui/store.json ] && [ ! -f /var/lib/chasqui/chasqui.db ]; then
  echo data=none
elif [ ! -f /etc/chasqui/first-node ] && grep -qs '^CHASQUI_NODE_COORDINATOR=zookeeper:' /etc/chasqui/chasqui.env; then
  echo data=member
else
  echo data=single
fi
