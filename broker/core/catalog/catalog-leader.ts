import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { CommitWaiters } from '../partition/commit-waiters.ts';
import type {
  InputOf,
  PartitionEffect,
  RefusedOutcome,
} from '../partition/input-and-effect-types.ts';
import type { CatalogState } from './catalog-state.ts';
import { isClientEntry, isKnownEntry } from './entry-predicates.ts';
import { timeOfClientEntry } from './mqtt-session-changes.ts';
import { refuseBeyondQuota } from './quotas.ts';
import { validateAndExpandEntry } from './validate-entry.ts';

export type CatalogInput =
  | { readonly type: 'append'; readonly id: number; readonly entry: IEntry }
  | {
      readonly type: 'appendClientEntries';
      readonly id: number;
      readonly entries: readonly IEntry[];
    }
  | InputOf<
      'committed' | 'notStored' | 'replicas' | 'trim' | 'expireResults' | 'clockSet' | 'tick'
    >;

/**
 * The state machine of the catalog's leader. It appends entries in order and replies with each
 * committed offset.
 */
export class CatalogLeader {
  readonly log: PartitionLog<CatalogState>;
  /**
   * The epoch in which this leader was elected. Copied from the log, whose epoch may rise before
   * the step-down.
   */
  readonly #leaderEpoch: number;
  readonly #pending = new CommitWaiters((id, value) =>
    this.#effects.push({ type: 'reply', id, value }),
  );
  readonly nextDeadline = Number.POSITIVE_INFINITY;
  readonly #effects: PartitionEffect[] = [];
  #hasEnoughReplicas = true;

  constructor(log: PartitionLog<CatalogState>) {
    this.log = log;
    this.#leaderEpoch = log.leaderEpoch;
  }

  becomeLeader(): PartitionEffect[] {
    return [];
  }

  step(input: CatalogInput, now: number, doubtMs = 0): PartitionEffect[] {
    if (input.type === 'append') {
      this.#append(input.id, input.entry, now);
    } else if (input.type === 'appendClientEntries') {
      this.#appendClientEntries(input.id, input.entries, now, doubtMs);
    } else if (input.type === 'committed') {
      this.#advance(input.end);
    } else if (input.type === 'notStored') {
      this.log.truncate(input.from);
      this.#pending.abort(input.from, input.code);
    } else if (input.type === 'replicas') {
      this.#hasEnoughReplicas = input.areEnough;
    } else if (input.type === 'trim') {
      this.log.append({ timestamp: now, trimmed: { below: input.below } }, 0);
    }
    const effects = this.#effects.splice(0);
    const batch = this.log.takeBatch();
    return batch === undefined ? effects : [{ type: 'append', batch }, ...effects];
  }

  /** Gives up leadership. Entries that are already appended may still commit. */
  stepDown(): PartitionEffect[] {
    return this.#pending.stepDown(this.#leaderEpoch);
  }

  #append(id: number, entry: IEntry, now: number): void {
    const more = this.#refusalOf(entry) ?? validateAndExpandEntry(this.log, entry, now);
    if ('refused' in more) {
      this.#effects.push({ type: 'reply', id, value: { type: 'refused', ...more } });
      return;
    }
    const offset = this.log.append({ ...entry, timestamp: now }, 0);
    for (const one of more) {
      this.log.append({ ...one, timestamp: now }, 0);
    }
    this.#respondAfterCommit(id, offset, offset);
  }

  #appendClientEntries(id: number, entries: readonly IEntry[], now: number, doubtMs: number): void {
    const isValid = entries.length > 0 && entries.every(isClientEntry);
    if (!isValid || !this.#hasEnoughReplicas) {
      const refused = isValid ? 'not_enough_replicas' : 'invalid_request';
      this.#effects.push({ type: 'reply', id, value: { type: 'refused', refused } });
      return;
    }
    const dated = entries.map((entry) => ({
      ...entry,
      timestamp: timeOfClientEntry(this.log.state, entry, now, doubtMs),
    }));
    const offsets = dated.map((entry) => this.log.append(entry, 0));
    this.#respondAfterCommit(id, offsets[0]!, offsets.at(-1)!);
  }

  /**
   * Responds to request `id` with `offset` once the entries from `first` to the end of the log are
   * committed.
   */
  #respondAfterCommit(id: number, first: number, offset: number): void {
    this.#pending.respond({
      id,
      first,
      last: this.log.logEnd - 1,
      committed: () => ({ type: 'done', count: offset }),
      refused: (refused) => ({ type: 'refused', refused }),
    });
  }

  #refusalOf(entry: IEntry): RefusedOutcome | undefined {
    if (!this.#hasEnoughReplicas) {
      return { refused: 'not_enough_replicas' };
    }
    if (isKnownEntry(entry)) {
      return refuseBeyondQuota(this.log.state, entry, () => this.log.suffix());
    }
    return {
      refused: 'catalog_unavailable',
      detail: 'The node that leads the catalog is of an older version.',
    };
  }

  #advance(end: number): void {
    this.log.advance(end, () => {});
    this.#pending.commit(this.log.highWatermark);
  }
}
