import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The release whose nodes, SDK, commands and plugins must work with today's code. */
export const previousRelease = { commit: 'e83e3f80', version: '0.9.0', featureLevel: 11 } as const;

export interface Release {
  /** The package's directory `dist`: commands, SDK, node and examples. */
  readonly dist: string;
  /** The path of its command `chasqui`. */
  readonly program: string;
  /** The highest feature level that it supports. */
  readonly featureLevel: number;
}

/** Unpacks the compiled package of the previous release, once. */
export function unpackRelease(): Release {
  const { commit, featureLevel } = previousRelease;
  // The archive has only the libraries that today's code uses in another version. Inside
  // `node_modules`, its programs find the others.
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
  const dist = resolve(unpacked, 'package', 'dist');
  return { dist, program: join(dist, 'tui', 'main.js'), featureLevel };
}

/** Imports a module of the previous release. `path` is relative to its `dist`. */
export const importReleased = <Module>(path: string): Promise<Module> =>
  import(pathToFileURL(join(unpackRelease().dist, path)).href);

/** The path of a compiled example of the previous release. */
export const releasedExample = (name: string): string =>
  join(unpackRelease().dist, 'examples', name, `${name}.js`);

/**
 * Copies an example of the previous release, and makes the copy import `module` in place of the
 * package `specifier`. Returns the copy's path.
 */
export function releasedExampleWith(name: string, specifier: string, module: string): string {
  const original = releasedExample(name);
  const copy = original.replace(/\.js$/, '.copy.js');
  const url = JSON.stringify(pathToFileURL(module).href);
  writeFileSync(copy, readFileSync(original, 'utf8').replaceAll(`'${specifier}'`, url));
  return copy;
}
