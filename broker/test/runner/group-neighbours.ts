import { dirname } from 'node:path';
import { importsPackage } from './imports-package.ts';
import type { TestFile } from './list-test-files.ts';

/** More files in one process would save little, and the last of them would keep the run waiting. */
const filesMax = 8;

/**
 * Groups the files that share a process: quick files that load the broker, by their first two folders. Loading and
 * warming it up takes longer than most of their tests. Every other file is a group of its own.
 */
export function groupNeighbours(files: readonly TestFile[]): TestFile[][] {
  const keyOf = ({ source, program, isLong }: TestFile) =>
    !isLong && importsPackage(program, 'fastify') ? dirname(source).split('/', 2).join('/') : source;
  return [...Map.groupBy(files, keyOf).values()].flatMap((neighbours) => [
    ...Map.groupBy(neighbours, (_, index) => Math.floor(index / filesMax)).values(),
  ]);
}
