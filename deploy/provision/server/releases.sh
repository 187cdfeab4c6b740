# The steps that move releases between /opt/chasqui.staged, /opt/chasqui and /opt/chasqui.old. Each has its own unit.

# Gives an unpacked archive its name: finish_unpacking DIRECTORY CHECKSUM
finish_unpacking() {
  [ -z "$2" ] || echo "$2" > "$1.unfinished/.archive-checksum"
  chmod -R go+rX,go-w "$1.unfinished"
  sync --file-system "$1.unfinished"

  discard "$1"
  mv "$1.unfinished" "$1"
}

# Deletes a directory. No part of it stays under its name.
discard() {
  rm -rf "$1.discarded"
  [ ! -e "$1" ] || mv "$1" "$1.discarded"
  rm -rf "$1.discarded"
}

# Makes the release in the directory $1 run. An archive that was built without dpkg lacks GCC's libraries.
install_libraries() {
  ! "$1/chasqui" --version > /dev/null 2>&1 || return 0

  install_packages libatomic1 libstdc++6
  quietly "$1/chasqui" --version
}

# Saves the settings and the feature level $1 for a rollback. After a second upgrade, it still leads to the last final release.
keep_old_settings() {
  [ ! -f $etc/chasqui.env.old ] || return 0

  echo "$1" | replace_file $etc/feature-level.old 600 ''
  replace_file $etc/chasqui.env.old 600 '' < $etc/chasqui.env
}

# Gives a server that was set up after an upgrade the settings for a rollback: put_old_settings BASE64 LEVEL
put_old_settings() {
  echo "$2" | replace_file $etc/feature-level.old 600 ''
  printf %s "$1" | base64 -d | with_password | replace_file $etc/chasqui.env.old 600 ''
}

install_staged_release() {
  if [ -e /opt/chasqui.old ]; then
    discard /opt/chasqui
  else
    mv /opt/chasqui /opt/chasqui.old
  fi

  mv /opt/chasqui.staged /opt/chasqui
  use_new_unit
}

# The newer release stays as the staged one, for the next attempt.
install_old_release() {
  [ -e /opt/chasqui.old ] || return 0

  discard /opt/chasqui.staged
  mv /opt/chasqui /opt/chasqui.staged
  mv /opt/chasqui.old /opt/chasqui
  use_new_unit
}

use_new_unit() {
  sync /opt
  quietly systemctl daemon-reload
}

forget_old_release() {
  discard /opt/chasqui.old
  rm -f $etc/chasqui.env.old $etc/feature-level.old
}
