import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The commits whose compiled packages are kept here, each with the highest feature level that it
 * supports.
 */
const featureLevels = {
  '1e71801': 1,
  c4bb6b09: 4,
  e2a567f4: 5,
  '8cfcedac': 6,
  '53d98636': 7,
  dbfc4a4f: 8,
  '3654ef45': 9,
  '87ad01de': 10,
  '2de6c24a': 11,
  e83e3f80: 11,
} as const;

export type Commit = keyof typeof featureLevels;

/** The commits of all releases, oldest first. */
export const releases = Object.keys(featureLevels) as Commit[];
export const newestRelease = releases.at(-1)!;

export interface Release {
  /** The package's directory `dist`: commands, SDK, node and examples. */
  readonly dist: string;
  /** The path of its command `chasqui`. */
  readonly program: string;
  readonly featureLevel: number;
}

/** Unpacks the compiled package of a commit, once. */
export function unpackRelease(commit: Commit): Release {
  // Inside `node_modules`, its programs find the packages that they import. `prom-client` is a
  // devDependency only for them.
  const unpacked = `node_modules/.release-${commit}`;
  if (!existsSync(unpacked)) {
    const directory = mkdtempSync(`${unpacked}-`);
    execFileSync('tar', ['-xzf', `broker/test/compat/release-${commit}.tgz`, '-C', directory]);
    try {
      renameSync(directory, unpacked);
    } catch (error) {
      // Another test was faster.
      rmSync(directory, { recursive: true });
      if (!existsSync(unpacked)) {
        throw error;
      }
    }
  }
  const dist = join(process.cwd(), unpacked, 'package', 'dist');
  return { dist, program: join(dist, 'tui', 'main.js'), featureLevel: featureLevels[commit] };
}

/** Writes the source of a commit from git into `directory`. */
export function exportSource(commit: string, directory: string): void {
  const archive = join(directory, 'source.tar');
  mkdirSync(directory, { recursive: true });
  execFileSync('git', ['archive', '--output', archive, commit]);
  execFileSync('tar', ['-xf', archive, '-C', directory]);
  rmSync(archive);
}
