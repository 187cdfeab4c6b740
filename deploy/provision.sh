#!/bin/sh
# Sets up, upgrades, backs up and restores servers over ssh, as README.md describes. The program is provision/main.ts.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
entry=deploy/provision/main.js
program=$root/dist/$entry

# After a git pull, a clone has sources that are newer than their compiled form. An archive has no lock file, and needs no build.
if [ -f "$root/package-lock.json" ]; then
  if [ ! -f "$program" ] || [ -n "$(find "$root/deploy/provision" -name '*.ts' -newer "$program")" ]; then
    (cd "$root" && npm run --silent prestart) >&2
    touch "$program"
  fi
fi

export CHASQUI_ENTRY=$entry CHASQUI_DEPLOY_DIRECTORY="$root/deploy"
exec "$root/chasqui" "$@"
