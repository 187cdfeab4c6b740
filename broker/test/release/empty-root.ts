import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { newDirectory } from './release-rig.ts';

/** The reason why this machine cannot build and enter an empty root directory, if there is one. */
export const missingEmptyRoot =
  existsSync('/etc/debian_version') && process.getuid?.() === 0
    ? undefined
    : 'needs root on Debian for chroot';

const outputOf = (program: string, ...args: string[]) =>
  execFileSync(program, args, { encoding: 'utf8' });

/** The libraries that the .deb declares. */
export const declaredLibraries: readonly string[] = /^Depends: (.*)$/m
  .exec(readFileSync('deploy/release/debian/control', 'utf8'))![1]!
  .match(/\blib[\w+-]+/g)!;

function copyInto(root: string, file: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  copyFileSync(file, join(root, file));
}

/**
 * Creates a root directory with the libraries of `packages`, /bin/sh, `programs` and /dev/null. It
 * has no /proc.
 */
export function createEmptyRoot(
  name: string,
  packages: readonly string[],
  ...programs: readonly string[]
): string {
  const root = newDirectory(name);
  for (const directory of ['bin', 'sbin', 'lib', 'lib64']) {
    mkdirSync(join(root, 'usr', directory), { recursive: true });
    symlinkSync(`usr/${directory}`, join(root, directory));
  }
  for (const directory of ['dev', 'etc', 'opt', 'root', 'tmp']) {
    mkdirSync(join(root, directory));
  }
  chmodSync(join(root, 'tmp'), 0o1777);
  outputOf('mknod', '-m', '666', join(root, 'dev/null'), 'c', '1', '3');
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\n');
  writeFileSync(join(root, 'etc/group'), 'root:x:0:\n');
  const libraries = outputOf('dpkg-query', '--listfiles', ...packages).match(/^\/.*\.so\.\d+$/gm)!;
  for (const library of libraries) {
    copyInto(root, library);
  }
  for (const program of ['/bin/sh', ...programs]) {
    for (const file of [program, ...outputOf('ldd', program).match(/\/\S+/g)!]) {
      copyInto(root, file);
    }
  }
  return root;
}
