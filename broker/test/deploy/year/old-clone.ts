import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Commit, unpackRelease } from '../../compat/releases.ts';
import { archiveName, packZooKeeper } from '../laptop-files.ts';

/**
 * Creates a clone of an old release in `home`, with the archives that its provision.sh needs.
 * Returns its path. The release's own scripts build the archive, from its compiled package.
 */
export function createOldClone(home: string, commit: Commit): string {
  const clone = join(home, `chasqui-${commit}`);
  const source = join(home, `${commit}.tar`);
  mkdirSync(clone);
  execFileSync('git', ['archive', '--output', source, commit]);
  execFileSync('tar', ['-xf', source, '-C', clone]);
  symlinkSync(resolve('node_modules'), join(clone, 'node_modules'));

  const { dist } = unpackRelease(commit);
  cpSync(dist, join(clone, 'dist'), { recursive: true });
  cpSync('dist/scalar.js', join(clone, 'dist/scalar.js'));
  // The release script lists compiled files by their sources, and git has no generated ones.
  cpSync(join(dist, 'proto/generated'), join(clone, 'proto/generated'), { recursive: true });
  cpSync(
    join(dist, 'storage-adapters/generated/sql.js'),
    join(clone, 'storage-adapters/generated/sql.ts'),
  );

  const options = { cwd: clone, stdio: 'pipe', encoding: 'utf8' } as const;
  execFileSync(process.execPath, ['deploy/build/bundle.cjs'], options);
  execFileSync('npm', ['exec', '--call', `node deploy/release/release.ts ${archiveName}`], options);
  packZooKeeper(home, clone);
  return clone;
}
