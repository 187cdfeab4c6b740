// A module that a node loads with `--import`, also the node of an older checkout. The first SIGUSR2
// begins to count garbage, and the second writes a `Garbage` into the file GARBAGE_FILE.
import { renameSync, writeFileSync } from 'node:fs';
import { GCProfiler, type GCProfilerResult, type HeapSpaceStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { sumOf } from '../../../proto/shared/sum.ts';

/** The garbage of a node's main thread. */
export interface Garbage {
  readonly fullCollections: number;
  /** The bytes that reached the old generation. Payloads lie outside the heap, and do not count. */
  readonly oldBytes: number;
}

function oldBytesIn(spaces: readonly HeapSpaceStatistics[]): number {
  const old = spaces.filter(({ spaceName }) => !spaceName.startsWith('new_'));
  return sumOf(old, ({ spaceUsedSize }) => spaceUsedSize);
}

function garbageOf({ statistics }: GCProfilerResult): Garbage {
  const full = statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact');
  const sizes = statistics
    .flatMap(({ beforeGC, afterGC }) => [beforeGC, afterGC])
    .map(({ heapSpaceStatistics }) => oldBytesIn(heapSpaceStatistics));
  const growths = sizes.slice(1).map((size, index) => Math.max(0, size - sizes[index]!));
  return { fullCollections: full.length, oldBytes: sumOf(growths) };
}

let profiler: GCProfiler | undefined;

function toggle(): void {
  if (profiler === undefined) {
    profiler = new GCProfiler();
    profiler.start();
    return;
  }

  const file = process.env.GARBAGE_FILE!;
  writeFileSync(`${file}.new`, JSON.stringify(garbageOf(profiler.stop())));
  renameSync(`${file}.new`, file);
  profiler = undefined;
}

if (isMainThread) {
  process.on('SIGUSR2', toggle);
}
