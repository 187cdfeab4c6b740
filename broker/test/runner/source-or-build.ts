import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { ships } from '../lint/house-rules.ts';
import { withoutComments } from '../lint/read-imports.ts';
import { importedFiles } from './list-imports.ts';
import type { TestFile } from './list-test-files.ts';

/**
 * Code that may use the build: it starts a process, names a compiled file, or imports the SDK by
 * its package name.
 */
const usesBuild = /node:child_process|\bdist\b|(?<!from '.*)\.js['"`?]|from 'chasqui/;

/**
 * Whether a test, or a rig that it imports, may use compiled files. The product itself runs from
 * the source too.
 */
export function needsBuild({ source }: TestFile): boolean {
  const testCode = importedFiles(source).filter((file) => !ships(relative('.', file)));
  return testCode.some((file) => usesBuild.test(withoutComments(readFileSync(file, 'utf8'))));
}

/**
 * Builds the project, and returns whether that worked. A run from the source needs only the
 * generated code.
 */
export function build({ isFromSource }: { readonly isFromSource: boolean }): boolean {
  const args = ['deploy/build/build.cjs', ...(isFromSource ? ['--generate-only'] : [])];
  return spawnSync(process.execPath, args, { stdio: 'inherit' }).status === 0;
}
