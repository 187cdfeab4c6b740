import { realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installScript } from '../readme/install-program.ts';
import { createEmptyRoot } from './empty-root.ts';

/**
 * Makes an unpacked archive for arm64 start its own Node under QEMU, without binfmt_misc. A script
 * replaces the link through which the launcher finds Node.
 */
export function emulateArm64Node(archive: string): void {
  const bin = join(archive, 'node_modules/.bin');
  const link = join(bin, 'node');
  const node = realpathSync(link);

  // The system has only the C library. The launcher cannot detect that through a script, so the
  // script adds the archive's libraries.
  const system = join(createEmptyRoot('qemu', ['libc6-arm64-cross']), 'usr/aarch64-linux-gnu');
  const libraries = ['libatomic', 'libgcc_s', 'libstdc++'].map((name) => `${archive}/lib/${name}`);
  const qemu = `qemu-aarch64 -L ${system} -E LD_LIBRARY_PATH=${libraries.join(':')}`;

  // A node starts itself again with V8's flags, and the kernel cannot execute the real Node.
  const preload = join(bin, 'set-exec-path.cjs');
  writeFileSync(preload, `process.execPath = ${JSON.stringify(link)};`);

  rmSync(link);
  installScript(bin, 'node', `#!/bin/sh\nexec ${qemu} ${node} --require ${preload} "$@"\n`);
}
