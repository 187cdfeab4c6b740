import { assert } from '../assert.ts';

export interface LeaderEpochStart {
  readonly leaderEpoch: number;
  readonly startOffset: number;
}

/** Whether each epoch is higher than the one before it, and begins later. */
export function areAscending(starts: readonly LeaderEpochStart[]): boolean {
  return starts.slice(1).every(({ leaderEpoch, startOffset }, index) => {
    const before = starts[index]!;
    return leaderEpoch > before.leaderEpoch && startOffset > before.startOffset;
  });
}

/**
 * The offsets at which the leader epochs of a log begin. Two logs with the same epoch at an offset
 * are equal up to there, so their common prefix is found without reading entries (Kafka's KIP-101
 * and KIP-279).
 */
export class EpochStarts {
  /**
   * The first offset of each leader epoch. Replaced on each change, so callers can keep it as a
   * snapshot.
   */
  #starts: readonly LeaderEpochStart[] = [];

  constructor(starts: Iterable<LeaderEpochStart> = []) {
    for (const { leaderEpoch, startOffset } of starts) {
      this.append(leaderEpoch, startOffset);
    }
  }

  get starts(): readonly LeaderEpochStart[] {
    return this.#starts;
  }

  /** Records the leader epoch of a new entry. Epochs must not decrease. */
  append(leaderEpoch: number, offset: number): void {
    const last = this.#starts.at(-1);
    if (last?.leaderEpoch === leaderEpoch) {
      return;
    }
    assert(
      last === undefined || (leaderEpoch > last.leaderEpoch && offset > last.startOffset),
      `leader epoch ${leaderEpoch} at ${offset} after ${last?.leaderEpoch} at ${last?.startOffset}`,
    );
    this.#starts = [...this.#starts, { leaderEpoch, startOffset: offset }];
  }

  /** The leader epoch of the entry at `offset`, or 0 before the first entry. */
  at(offset: number): number {
    return this.#startBefore(offset)?.leaderEpoch ?? 0;
  }

  /** Whether all entries of the non-empty range [from, until) have this leader epoch. */
  isOf(leaderEpoch: number, from: number, until: number): boolean {
    const first = this.#startBefore(from);
    return first?.leaderEpoch === leaderEpoch && this.#startBefore(until - 1) === first;
  }

  /**
   * Forgets the leader epochs that begin at or after offset `end`, when the log is truncated there.
   */
  truncate(end: number): void {
    if ((this.#starts.at(-1)?.startOffset ?? -1) < end) {
      return;
    }
    this.#starts = this.#starts.filter(({ startOffset }) => startOffset < end);
  }

  /**
   * The offset up to which two replicas' logs are equal, judged by their leader epochs and end
   * offsets.
   */
  matchEnd(end: number, other: EpochStarts, otherEnd: number): number {
    let match = Math.min(end, otherEnd);
    while (match > 0) {
      const mine = this.#startBefore(match - 1);
      const others = other.#startBefore(match - 1);
      if (mine?.leaderEpoch === others?.leaderEpoch) {
        return match;
      }
      match = Math.max(mine?.startOffset ?? 0, others?.startOffset ?? 0);
    }
    return 0;
  }

  #startBefore(offset: number): LeaderEpochStart | undefined {
    for (let index = this.#starts.length - 1; index >= 0; index--) {
      if (this.#starts[index]!.startOffset <= offset) {
        return this.#starts[index];
      }
    }
    return undefined;
  }
}
