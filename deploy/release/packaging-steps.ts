import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, resolve } from 'node:path';
import { promisify } from 'node:util';

interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly engines: { readonly node: string };
  readonly exports: Readonly<Record<string, { readonly default: string }>>;
  readonly dependencies: Readonly<Record<string, string>>;
}

/**
 * The repository's package.json. A release runs in the repository's directory, as every npm script
 * does.
 */
export const manifest: Manifest = JSON.parse(readFileSync('package.json', 'utf8'));

/** Loads a script of deploy/build/, which is not compiled into dist/. */
export const loadBuildScript = (file: string) =>
  createRequire(import.meta.url)(resolve('deploy/build', file));

/** Runs a program. If it fails, the error contains its output. */
export async function runProgram(program: string, ...args: readonly string[]): Promise<void> {
  await promisify(execFile)(program, args).catch((error: Error & { stdout?: string }) => {
    throw new Error(`${error.message}${error.stdout ?? ''}`);
  });
}

/** Writes a file and creates its directories. */
export function writeFile(path: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
}

export const toJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

/** Reads a compiled file without its link to a source map. Packages contain no sources. */
export function readCompiled(path: string): string {
  return readFileSync(path, 'utf8').replace(/^\/\/# sourceMappingURL=.*$/m, '');
}

/** Writes a .tar.gz that contains `directory`. */
export function packDirectory(directory: string, file: string): Promise<void> {
  // Without the last two options, macOS adds each file's extended attributes.
  const ownedByRoot =
    process.platform === 'darwin'
      ? ['--uid=0', '--gid=0', '--no-xattrs', '--no-mac-metadata']
      : ['--owner=0', '--group=0'];
  return runProgram(
    'tar',
    '-czf',
    file,
    ...ownedByRoot,
    '--numeric-owner',
    '-C',
    dirname(directory),
    basename(directory),
  );
}
