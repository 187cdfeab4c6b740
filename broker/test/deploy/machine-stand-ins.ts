import { join } from 'node:path';
import { installScript } from '../readme/install-program.ts';

/** Shell code that finds the machine for `$1` (`root@ADDRESS`), or fails as ssh would. */
const findMachine = `machine=$MACHINES/\${1#root@}
[ -d "$machine" ] || { echo "ssh: connect to host \${1#root@} port 22: No route to host" >&2; exit 255; }
`;

const skipOptions = 'while [ "$1" = -o ]; do shift 2; done\n';

/**
 * A fake ssh. It runs the command locally, with paths and home inside the machine's directory. Only
 * `-qt` gives it the terminal.
 */
const ssh = `#!/bin/bash
set -o pipefail
[ "$1" != -G ] && [ "$3" != -O ] || exit 0
${skipOptions}[ "$1" = -qt ] && shift || { [ -t 1 ] && { "$0" "$@" | cat; exit; }; }
${findMachine}shift
command=$(printf '%s' "$*" | sed "s#/opt/chasqui#$PROGRAM#g; s#/etc/chasqui#$machine/etc/chasqui#g; s#/var/lib/#$machine/var/lib/#g")
cd "$machine/root" && HOME=$machine/root MACHINE=$machine exec sh -c "$command"
`;

/** A fake scp. It takes options, files and `root@ADDRESS:PATH`. */
const scp = `#!/bin/sh
${skipOptions}shift
for target; do :; done
set -- "\${target%%:*}" "$@"
${findMachine}shift
while [ $# -gt 1 ]; do cp -r "$1" "$machine\${target#*:}" || exit 1; shift; done
`;

/** Shell code that kills the services of all machines. Their data is not needed afterwards. */
export const endMachines = 'kill -9 $(cat "$MACHINES"/*/run/*.pid)';

/** Writes the fake ssh, scp and machine commands into the directory `bin`. */
export function installStandIns(bin: string): void {
  const systemctl = join(import.meta.dirname, 'systemctl.js');
  installScript(bin, 'ssh', ssh);
  installScript(bin, 'scp', scp);
  installScript(bin, 'systemctl', `#!/bin/sh\nexec '${process.execPath}' '${systemctl}' "$@"\n`);
}
