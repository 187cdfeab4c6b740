/**
 * A replica that returns this often within `withinMs` comes and goes. The waits of a slow node
 * allow fewer returns.
 */
const returnsMax = 4;
const withinMs = 120_000;

/**
 * Notices a replica that leaves an in-sync set and returns again and again
 * (docs/internals/replication.md, rule 51).
 */
export class FlapDetector {
  /** Partition and node → whether the replica is in sync, and the times of its recent returns. */
  readonly #replicas = new Map<string, { isInSync: boolean; returns: number[] }>();

  /** Records the state of a replica. Returns a complaint if it has just returned once too often. */
  saw(partition: number, node: string, isInSync: boolean, now: number): string | undefined {
    const key = `${partition} ${node}`;
    const before = this.#replicas.get(key);
    const hasReturned = isInSync && before?.isInSync === false;
    const returns = (before?.returns ?? []).filter((at) => now - at < withinMs);
    if (hasReturned) {
      returns.push(now);
    }
    this.#replicas.set(key, { isInSync, returns });
    if (!hasReturned || returns.length < returnsMax) {
      return undefined;
    }
    const seconds = Math.round((now - returns[0]!) / 1_000);
    return `${node} returned to the in-sync set of partition ${partition} ${returns.length} times in ${seconds} s`;
  }
}
