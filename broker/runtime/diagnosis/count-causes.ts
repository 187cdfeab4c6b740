// Counts failed messages by the cause of their errors, for the `why` of a queue and of the whole
// broker.
import {
  causeIdOf,
  errorLine,
  mergeErrors,
} from '../../../proto/shared/diagnosis/error-pattern.ts';
import {
  type CausePart,
  scatter,
  spreadIndexes,
} from '../../core/diagnosis/failures/failure-sample-types.ts';
import type { FailedState } from '../../core/diagnosis/failures/shared-traits.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { StateRow } from '../../core/groups/message-state-table.ts';
import type { QuerySource } from '../queries/query-source.ts';
import type { TimeSlicedReader } from '../queries/time-sliced-reader.ts';

export interface FailedMessage {
  readonly offset: number;
  readonly state: FailedState;
  readonly cause: string;
}

/** A large read is split into this many steps, each of at least `entriesMin` entries. */
const readSteps = { count: 40, entriesMin: 25 };
/** The most causes of one state that a partition reports. */
const causesMax = 50;
/** The text for a retrying message whose error was trimmed from the history. */
const unknownError = 'error unknown';

/**
 * The dead letters that have lately left a group by its `deadTo`. They still count as its failures.
 */
export const movedDeadLettersOf = (
  { leader, now }: QuerySource,
  { id, definition }: DeliveryGroup,
) => (definition.deadTo ? leader?.attempts.movedOf(id, now) : undefined);

/** The causes among up to `max` failed messages of a group in one state. `readErrors` fills it. */
export class CauseTally {
  readonly state: FailedState;
  /** The number of all messages in the state. */
  readonly total: number;
  readonly chosen: readonly StateRow[];
  /** The chosen messages whose errors were read, or were found to be gone. */
  readonly failed: FailedMessage[] = [];
  readonly #causes = new Map<string, { error: string; count: number; lastAt: number }>();

  constructor(source: QuerySource, group: DeliveryGroup, state: FailedState, max: number) {
    const stored = group[state];
    const { count = 0, letters = [] } =
      (state === 'dead' && movedDeadLettersOf(source, group)) || {};
    const at = (index: number) =>
      index < stored.count ? stored.at(index) : letters[index - stored.count]!;
    this.state = state;
    this.total = stored.count + count;
    this.chosen = spreadIndexes(stored.count + letters.length, max).map(at);
  }

  /** The commonest causes first. If some errors were not read, the counts are estimates. */
  get causes(): CausePart[] {
    const { state, total, failed } = this;
    const isEstimate = failed.length < total;
    const parts = Array.from(this.#causes, ([id, { error, count }]): CausePart => {
      return { state, id, error, count: (count * total) / failed.length, isEstimate };
    });
    return parts.sort((a, b) => b.count - a.count).slice(0, causesMax);
  }

  /** Whether `causes` counts every message in the state. */
  get isComplete(): boolean {
    return this.failed.length === this.total && this.#causes.size <= causesMax;
  }

  /** The date of the newest failure of a cause, among the messages that were read. */
  lastFailureOf(id: string): number {
    return this.#causes.get(id)!.lastAt;
  }

  /**
   * Counts a message that failed at `failedAt`. Its error is empty, and that date is 0, if they are
   * gone.
   */
  add(offset: number, text: string, failedAt: number): void {
    const id = causeIdOf(text);
    const error = text === '' ? unknownError : errorLine(text);
    const known = this.#causes.get(id) ?? { error, count: 0, lastAt: 0 };
    const merged = known.error === error ? error : mergeErrors(known.error, error);
    this.#causes.set(id, {
      error: merged,
      count: known.count + 1,
      lastAt: Math.max(known.lastAt, failedAt),
    });
    this.failed.push({ offset, state: this.state, cause: id });
  }
}

/**
 * Reads the error of each chosen message from the entry that recorded its failure. The order is
 * scattered, so a read that ends early is still a fair sample.
 */
export async function readErrors(
  reader: TimeSlicedReader,
  tallies: readonly CauseTally[],
): Promise<void> {
  const wanted = tallies.flatMap((tally) =>
    tally.chosen.map(({ offset, at }) => ({ tally, offset, at })),
  );
  const byEntry = Map.groupBy(wanted, ({ at }) => at);
  const entries = Array.from(byEntry.keys(), (at, index) => ({ at, order: scatter(index) }))
    .sort((a, b) => a.order - b.order)
    .map(({ at }) => at);
  const atOnce = Math.max(readSteps.entriesMin, Math.ceil(entries.length / readSteps.count));
  while (entries.length > 0 && !reader.isUsedUp) {
    const missing = new Set(entries.splice(0, atOnce));
    let lastRead = 0;
    for await (const { offset: at, entry } of reader.entries([...missing])) {
      missing.delete(at);
      lastRead = at;
      const tallyOf = new Map(byEntry.get(at)!.map(({ offset, tally }) => [offset, tally]));
      for (const { offset, reason, error } of entry.settled?.dead ??
        entry.returned?.messages ??
        []) {
        tallyOf.get(offset ?? 0)?.add(offset ?? 0, error || reason || '', entry.timestamp ?? 0);
        await reader.giveWay();
      }
    }
    // A reader that is used up has not looked for the entries after its last one.
    const gone = [...missing].filter((at) => at < lastRead || !reader.isUsedUp);
    for (const { tally, offset } of gone.flatMap((at) => byEntry.get(at)!)) {
      tally.add(offset, '', 0);
      await reader.giveWay();
    }
  }
}
