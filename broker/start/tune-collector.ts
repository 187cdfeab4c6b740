import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Prepares V8's garbage collector and compilers for a process that runs only a node. Call it when the node has started. */
export function tuneCollector({ cluster }: { readonly cluster?: unknown }): void {
  // A cluster node must not pause, because it already answers its peers.
  if (cluster === undefined) releaseStartMemory();
  if (!process.versions.v8.startsWith('14.')) return;
  // V8 14 collects the whole heap after every 64 MB of buffers, which takes most of the CPU with large messages.
  setFlagsFromString('--external-memory-accounted-in-global-limit');
  adjustGrowth();
  for (const flag of earlyOptimization) setFlagsFromString(flag);
}

/** A request runs hundreds of functions once each. With V8's own thresholds, most stay slow for many thousand requests. */
const earlyOptimization = [
  '--invocation-count-for-maglev=100',
  '--minimum-invocations-after-ic-update=100',
  '--invocation-count-for-turbofan=1000',
];

/** A heap may grow to four times its live size while it is below `used`, and its limit is above `limit`. */
const smallHeap = { used: 96 * 1024 * 1024, limit: 1024 * 1024 * 1024, growingPercent: 300 };
let growingPercent = 0;
/** Calls back after the full collection that has removed a registered object. */
const collections = new FinalizationRegistry(adjustGrowth);

/**
 * Lets a small heap grow further between two full collections. Payloads lie outside the heap, so V8 expects little growth,
 * and would collect ten times a second under large messages. A large heap, or a small machine, keeps V8's own choice.
 */
function adjustGrowth(): void {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  const percent = used < smallHeap.used && limit > smallHeap.limit ? smallHeap.growingPercent : 0;
  if (percent !== growingPercent) setFlagsFromString(`--heap-growing-percent=${percent}`);
  growingPercent = percent;
  collections.register({}, undefined);
}

/** A larger heap is left to V8, because collecting it would delay the start noticeably. */
const collectedBytesMax = 100 * 1024 * 1024;

/** Returns the 30 MB that loading the program has left in the heap. V8 would keep them for minutes. */
function releaseStartMemory(): void {
  if (getHeapStatistics().used_heap_size > collectedBytesMax) return;
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('globalThis.gc') as NodeJS.GCFunction | undefined;
  // The flag is reset, because V8 refuses cached code after a change of flags.
  if (globalThis.gc === undefined) setFlagsFromString('--no-expose-gc');
  collect?.({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}
