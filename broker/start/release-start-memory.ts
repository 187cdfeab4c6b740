import { getHeapStatistics } from 'node:v8';

/** A larger heap is left to V8, because collecting it would delay the start noticeably. */
const collectedBytesMax = 100 * 1024 * 1024;

/**
 * Returns the 30 MB that loading the program has left in the heap. V8 would keep them for minutes.
 * Call it when the node has started, in a process that has the flag `--expose-gc`.
 */
export function releaseStartMemory({ cluster }: { readonly cluster?: unknown }): void {
  // A cluster node must not stall, because it already responds to its peers.
  if (cluster !== undefined || getHeapStatistics().used_heap_size > collectedBytesMax) {
    return;
  }
  globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}
