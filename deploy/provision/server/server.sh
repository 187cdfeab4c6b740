# The start of each script that remote-shell.ts runs on a server, as root. The other files in this directory follow it.
set -eu
umask 077
cd /

etc=/etc/chasqui

fail() {
  printf '%s\n' "$1" >&2
  exit 1
}

# Runs a command, and shows its output only if it fails.
quietly() {
  output=$("$@" 2>&1) || {
    printf '%s\n' "$output" | tail -n 20 >&2
    fail "this failed: $*"
  }
}

# Prints whether a command succeeds.
answer() {
  if "$@" > /dev/null 2>&1; then echo yes; else echo no; fi
}

# Copies the input, with the password of this server's MariaDB in place of its placeholder.
with_password() {
  awk -v file=$etc/mariadb.password '
    BEGIN { getline password < file }
    { gsub(/[{]mariadb[.]password[}]/, password); print }'
}

# Prints the file $1, with a placeholder in place of the password of this server's MariaDB.
without_password() {
  awk -v file=$etc/mariadb.password '
    BEGIN { getline password < file }
    password != "" { while (at = index($0, password)) $0 = substr($0, 1, at - 1) "{mariadb.password}" substr($0, at + length(password)) }
    { print }' "$1"
}
