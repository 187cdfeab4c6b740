import { catalogPartition } from '../../proto/log/partition-hash.ts';

/** The callbacks that wait for the next change on a node. Each is called once. */
export class ChangeWatchers {
  /** The callbacks by data partition. Those under `undefined` wait for any partition. */
  readonly #waiting = new Map<number | undefined, Set<() => void>>();

  /** Adds a callback. Returns a function that removes it. */
  add(callback: () => void, partition?: number): () => void {
    const callbacks = this.#waiting.getOrInsertComputed(partition, () => new Set());
    callbacks.add(callback);
    return () => callbacks.delete(callback);
  }

  /**
   * Calls back after a change of a partition, or without one, of the node's state. The catalog and
   * the node's state concern all callbacks.
   */
  wake(partition?: number): void {
    const concernsAll = partition === undefined || partition === catalogPartition;
    for (const key of concernsAll ? [...this.#waiting.keys()] : [undefined, partition]) {
      const callbacks = this.#waiting.get(key);
      if (!callbacks?.size) {
        continue;
      }

      const due = [...callbacks];
      callbacks.clear();
      for (const callback of due) {
        callback();
      }
    }
  }
}
