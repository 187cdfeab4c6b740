import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lacksLinux, missingPackage } from './test-unless.ts';

/**
 * Compiles a C file of `broker/test/` into `directory`. Returns the library's path, for
 * `LD_PRELOAD`.
 */
export function compileLibrary(file: string, directory: string): string {
  // The C file is read from the source tree, because tsc does not copy it.
  const source = fileURLToPath(new URL(`../../../../broker/test/${file}`, import.meta.url));
  const library = join(directory, `${basename(file, '.c')}.so`);
  execFileSync('cc', ['-O2', '-shared', '-fPIC', '-o', library, source, '-ldl', '-lpthread'], {
    stdio: 'inherit',
  });
  return library;
}

/** Why no library can be compiled and preloaded here; `undefined` when one can. */
export function missingPreload(): string | undefined {
  return lacksLinux('LD_PRELOAD') ?? missingPackage('tcc', 'libc6-dev');
}
