import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * Prepares V8's garbage collector and compilers for a process that runs only a node. Call it when
 * the node has started.
 */
export function tuneCollector({ cluster }: { readonly cluster?: unknown }): void {
  // A cluster node must not pause, because it already answers its peers.
  if (cluster === undefined) {
    releaseStartMemory();
  }
  if (!process.versions.v8.startsWith('14.')) {
    return;
  }
  // V8 14 collects the whole heap after every 64 MB of buffers, which takes most of the CPU with
  // large messages.
  setFlagsFromString('--external-memory-accounted-in-global-limit');
  adjustGrowth();
  watchCollections();
  for (const flag of earlyOptimization) {
    setFlagsFromString(flag);
  }
}

/**
 * A request runs hundreds of functions once each. With V8's own thresholds, most stay slow for many
 * thousand requests.
 */
const earlyOptimization = [
  '--invocation-count-for-maglev=100',
  '--minimum-invocations-after-ic-update=100',
  '--invocation-count-for-turbofan=1000',
];

/** A heap counts as small while its used part is below `used`, and its limit is above `limit`. */
const smallHeap = { used: 96 * 1024 * 1024, limit: 1024 * 1024 * 1024 };
/** By how much a small heap and its payloads may grow between two full collections. */
const growingPercents = { calm: 100, flood: 300 };
/** Without a flood, the young generation stops doubling above this size, which is at 16 MiB. */
const calmYoungBytes = 12 * 1024 * 1024;
/**
 * A flood begins when this many full collections come within `beginMs`. It ends when none has come
 * for `endMs`.
 */
const flood = { collections: 4, beginMs: 3_000, endMs: 30_000 };
/** The times of the last full collections, newest first. */
let collectedAt: number[] = [];
let isFlood = false;

function watchCollections(): void {
  const isFull = (entry: PerformanceEntry) =>
    Object(entry).detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
  const observer = new PerformanceObserver((list) => {
    for (const { startTime } of list.getEntries().filter(isFull)) {
      noteFullCollection(startTime);
    }
    adjustGrowth();
  });
  observer.observe({ type: 'gc' });
}

function noteFullCollection(now: number): void {
  if (now - (collectedAt[0] ?? now) > flood.endMs) {
    isFlood = false;
  }
  collectedAt = [now, ...collectedAt].slice(0, flood.collections);
  if (collectedAt.length === flood.collections && now - collectedAt.at(-1)! < flood.beginMs) {
    isFlood = true;
  }
}

/**
 * Lets a small heap grow as far between two full collections as the traffic needs. Payloads lie
 * outside the heap, and V8 misjudges them both ways: it would collect ten times a second in a flood
 * of them, and otherwise let 100 MB of garbage pile up. A large heap, or a small machine, keeps
 * V8's own choice.
 */
function adjustGrowth(): void {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  const isSmall = used < smallHeap.used && limit > smallHeap.limit;
  const percent = isFlood ? growingPercents.flood : growingPercents.calm;
  setFlag('heap-growing-percent', isSmall ? percent : 0);
  setFlag(
    'semi-space-growth-factor',
    isSmall && !isFlood && youngBytes() >= calmYoungBytes ? 1 : 2,
  );
}

function youngBytes(): number {
  const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
  return young === undefined ? 0 : young.space_used_size + young.space_available_size;
}

const flagValues = new Map<string, number>();

function setFlag(name: string, value: number): void {
  if (flagValues.get(name) !== value) {
    setFlagsFromString(`--${name}=${value}`);
  }
  flagValues.set(name, value);
}

/** A larger heap is left to V8, because collecting it would delay the start noticeably. */
const collectedBytesMax = 100 * 1024 * 1024;

/**
 * Returns the 30 MB that loading the program has left in the heap. V8 would keep them for minutes.
 */
function releaseStartMemory(): void {
  if (getHeapStatistics().used_heap_size > collectedBytesMax) {
    return;
  }
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('globalThis.gc') as NodeJS.GCFunction | undefined;
  // The flag is reset, because V8 refuses cached code after a change of flags.
  if (globalThis.gc === undefined) {
    setFlagsFromString('--no-expose-gc');
  }
  collect?.({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}
