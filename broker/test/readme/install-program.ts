import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes an executable script into the directory `bin`. */
export function installScript(bin: string, name: string, text: string): void {
  mkdirSync(bin, { recursive: true });
  const program = join(bin, name);
  writeFileSync(program, text);
  chmodSync(program, 0o755);
}

/**
 * Puts a `chasqui` launcher for the repository's build into `bin`, as installing the package would.
 */
export function installProgram(bin: string, repository: string): void {
  const main = join(repository, 'dist/tui/main.js');
  installScript(bin, 'chasqui', `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@"\n`);
}
