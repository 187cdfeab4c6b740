import { causeIdOf, firstLine, mergeErrors } from '../../../proto/error-pattern.ts';
import { type CausePart, scatter, spreadIndexes } from '../../core/diagnosis/failure-sample.ts';
import type { FailedState } from '../../core/diagnosis/shared-traits.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { PacedReader } from './paced-reader.ts';

export interface FailedMessage {
  readonly offset: number;
  readonly state: FailedState;
  readonly cause: string;
}

const entriesAtOnce = 25;
/** The most causes of one state that a partition reports. */
const causesMax = 50;

/**
 * Reads the errors of up to `max` failed messages in one state, and counts them by cause. If some errors are not read,
 * the counts are estimates.
 */
export async function countCauses(reader: PacedReader, group: DeliveryGroup, state: FailedState, max: number) {
  const total = group[state].count;
  const chosen = spreadIndexes(total, max).map((index) => group[state].at(index));
  const causes = new Map<string, { error: string; count: number }>();
  const failed: FailedMessage[] = [];
  for await (const { offset, text } of errorsOf(reader, chosen)) {
    const id = causeIdOf(text);
    const error = firstLine(text);
    const known = causes.get(id) ?? { error, count: 0 };
    causes.set(id, { error: known.error === error ? error : mergeErrors(known.error, error), count: known.count + 1 });
    failed.push({ offset, state, cause: id });
    await reader.giveWay();
  }
  const isEstimate = failed.length < total;
  const parts = Array.from(causes, ([id, { error, count }]): CausePart => {
    return { state, id, error, count: (count * total) / failed.length, isEstimate };
  });
  return { failed, causes: parts.sort((a, b) => b.count - a.count).slice(0, causesMax) };
}

/** Reads each message's error from the entry `at`. The order is scattered, so a read that ends early is still a fair sample. */
async function* errorsOf(reader: PacedReader, messages: readonly { readonly offset: number; readonly at: number }[]) {
  const entryOf = new Map(messages.map(({ offset, at }) => [offset, at]));
  const entries = [...new Set(entryOf.values())]
    .map((at, index) => ({ at, turn: scatter(index) }))
    .sort((a, b) => a.turn - b.turn)
    .map(({ at }) => at);
  while (entries.length > 0) {
    for await (const { offset: at, entry } of reader.entries(entries.splice(0, entriesAtOnce))) {
      for (const { offset, reason, error } of entry.settled?.dead ?? entry.returned?.messages ?? [])
        if (entryOf.get(offset ?? 0) === at) yield { offset: offset ?? 0, text: error || reason || '' };
    }
  }
}
