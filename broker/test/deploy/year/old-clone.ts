import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { previousRelease } from '../../compat/releases.ts';
import { archiveName, packZooKeeper } from '../laptop-files.ts';

/**
 * Creates a clone of the previous release in `home`, with the archives that its provision.sh needs.
 * Returns its path. The release builds its archive itself, with its own libraries.
 */
export function createOldClone(home: string): string {
  const { commit } = previousRelease;
  const clone = join(home, `chasqui-${commit}`);
  const source = `${clone}.tar`;
  mkdirSync(clone);
  execFileSync('git', ['archive', '--output', source, commit]);
  execFileSync('tar', ['-xf', source, '-C', clone]);

  const options = { cwd: clone, stdio: 'pipe', encoding: 'utf8' } as const;
  execFileSync('npm', ['run', 'release', '--', archiveName], options);
  packZooKeeper(home, clone);
  return clone;
}
