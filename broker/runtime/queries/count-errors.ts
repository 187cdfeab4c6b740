// Counts the failed messages of a partition by the cause of their errors, for the list of the broker's causes.
import { causeIdOf, firstLine, mergeErrors } from '../../../proto/error-pattern.ts';
import { limits } from '../../../proto/limits.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { Exception } from '../../core/group/exception-set.ts';
import type { ErrorCount, ErrorCounts } from './error-counts.ts';
import { type QuerySource, readEntries } from './query-source.ts';

/** A failed message whose error is read. It stands for `weight` messages. */
interface Chosen extends Exception {
  readonly state: 'retrying' | 'dead';
  readonly weight: number;
}

/** Caches the counts of each group, until its chosen messages change. */
const cache = new WeakMap<DeliveryGroup, ErrorCounts & { readonly version: string }>();

const failedCount = ({ retrying, dead }: DeliveryGroup): number => retrying.count + dead.count;

/** Counts the errors of these groups, by group id. Groups without a failed message are left out. */
export async function countErrors(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<Map<number, ErrorCounts>> {
  const choices = chooseMessages(groups);
  const stale = choices.filter(({ group, version }) => cache.get(group)?.version !== version);
  const errors = await readErrors(
    source,
    stale.flatMap(({ chosen }) => chosen),
  );
  for (const { group, chosen, version } of stale) {
    const isSampled = chosen.some(({ weight }) => weight > 1);
    cache.set(group, { version, isSampled, counts: sumByCause(group, chosen, errors) });
  }
  return new Map(choices.map(({ group }) => [group.id, cache.get(group)!]));
}

/** Shares the partition's budget of reads. Small groups are read whole, and leave the rest to the large ones. */
function chooseMessages(groups: readonly DeliveryGroup[]) {
  const failing = groups.filter((group) => failedCount(group) > 0).sort((a, b) => failedCount(a) - failedCount(b));
  let left: number = limits.errorsCountedMax;
  return failing.map((group, index) => {
    const share = Math.floor(left / (failing.length - index));
    const chosen = [...spread(group, 'retrying', share), ...spread(group, 'dead', share)];
    left -= chosen.length;
    const checksum = chosen.reduce((sum, { offset, at }) => sum + offset + at, 0);
    return { group, chosen, version: `${failedCount(group)} ${checksum} ${group.definition.catalogOffset}` };
  });
}

/** Chooses messages in one state, spread over all of them. The group's two states divide its `share`. */
function spread(group: DeliveryGroup, state: Chosen['state'], share: number): Chosen[] {
  const { count } = group[state];
  const length = Math.min(count, Math.max(1, Math.round((share * count) / failedCount(group))));
  const chosen: Chosen[] = [];
  for (let i = 0; i < length; i++) {
    // The golden ratio varies the place within each step. A fixed place would miss every second error of two workers.
    const place = length === count ? i : Math.floor(((i + ((i * 0.618_034) % 1)) * count) / length);
    chosen.push({ ...group[state].at(place), state, weight: count / length });
  }
  return chosen;
}

/** Reads the last error of each message from the entry that recorded its failure. */
async function readErrors(source: QuerySource, messages: readonly Chosen[]): Promise<Map<Chosen, string>> {
  const byEntry = Map.groupBy(messages, ({ at }) => at);
  const errors = new Map<Chosen, string>();
  for await (const { offset: at, entry } of readEntries(source, byEntry.keys())) {
    const failures = entry.settled?.dead ?? entry.returned?.messages ?? [];
    const texts = new Map(failures.map(({ offset, error, reason }) => [offset ?? 0, error || reason || '']));
    for (const message of byEntry.get(at)!) errors.set(message, texts.get(message.offset) ?? '');
  }
  return errors;
}

function sumByCause(group: DeliveryGroup, chosen: readonly Chosen[], errors: ReadonlyMap<Chosen, string>) {
  const counts = new Map<string, ErrorCount>();
  for (const [text, messages] of Map.groupBy(chosen, (message) => errors.get(message) ?? '')) {
    const first = emptyCount(text);
    const count = counts.get(first.id) ?? first;
    counts.set(count.id, count);
    if (count.error !== first.error) count.error = mergeErrors(count.error, first.error);
    for (const { state, weight, offset, attempts } of messages) {
      count[state] += weight;
      if (state === 'retrying' && attempts + 1 >= group.maxAttemptsOf(offset)) count.lastAttempt += weight;
    }
  }
  return [...counts.values()];
}

export function emptyCount(error: string): ErrorCount {
  return { id: error && causeIdOf(error), error: firstLine(error), retrying: 0, lastAttempt: 0, dead: 0 };
}
