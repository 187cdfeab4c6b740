import { SortedTable, type TableRow } from '../../packed/sorted-table.ts';

/**
 * The keys that take turns among a lane's messages of one priority: those that have a message and
 * are not suspended. A suspended key leaves its messages in the lane, so it leaves and rejoins the
 * rotation at the same cost whether it has one message or a million.
 */
export class KeyRotation {
  readonly #keys = new SortedTable(1);
  readonly #messages: SortedTable;
  readonly #suspended: SortedTable;

  /** `messages` has the columns key hash and offset, and `suspended` has key hashes. */
  constructor(messages: SortedTable, suspended: SortedTable) {
    this.#messages = messages;
    this.#suspended = suspended;

    const keys = messages
      .column(0)
      .filter((key, at, all) => key !== all[at - 1] && !this.#isSuspended(key));
    this.#keys.load(
      new Uint32Array(keys.length).map((_, at) => at),
      keys,
    );
  }

  get memoryBytes(): number {
    return this.#keys.memoryBytes;
  }

  /** The first message of the first key of the rotation, from the hash `key` on. */
  firstFrom(key: number): TableRow | undefined {
    const next = this.#keys.first([key]);
    return next && this.#messages.first(next);
  }

  /** Updates a key after it has gained or lost a message, or was suspended or resumed. */
  update(key: number): void {
    if (this.#messages.first([key])?.[0] === key && !this.#isSuspended(key)) {
      this.#keys.set([key]);
    } else {
      this.#keys.remove([key]);
    }
  }

  #isSuspended(key: number): boolean {
    return this.#suspended.get([key]) !== undefined;
  }
}
