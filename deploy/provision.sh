#!/bin/sh
# Sets up, upgrades, backs up and restores servers over ssh, as README.md describes. The program is provision/main.ts.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
entry=deploy/provision/main.js
program=$root/dist/$entry

# After a git pull, a clone has sources that are newer than their compiled form. An archive has no lock file, and needs no build.
needs_build() {
  [ -f "$root/package-lock.json" ] || return 1
  [ ! -f "$program" ] || [ -n "$(find "$root/deploy/provision" -name '*.ts' -newer "$program")" ]
}

build() {
  command -v npm > /dev/null && (cd "$root" && npm run --silent prestart) >&2 && touch "$program"
}

# Cron's PATH often lacks npm. A backup by the last build is better than none.
if needs_build && ! build; then
  case " $* " in
    *' backup '*) [ -f "$program" ] ;;
    *) false ;;
  esac || {
    echo "provision.sh needs a new build. Run this in $root: npm run prestart" >&2
    exit 2
  }
fi

export CHASQUI_ENTRY=$entry CHASQUI_DEPLOY_DIRECTORY="$root/deploy"
exec "$root/chasqui" "$@"
