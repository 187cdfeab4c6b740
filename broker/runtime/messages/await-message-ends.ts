import { limits } from '../../../proto/limits.ts';
import { Entry, type IEntry, type IKeptJob } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import { keptJobOf } from '../../core/results/kept-job.ts';
import type { EndReport, MessageOrigin, QueryOf } from '../queries/partition-query-types.ts';
import { type QuerySource, readDeadLetterCauses, readEntries } from '../queries/query-source.ts';
import { endOfOutcome, MessageEndSearch } from './message-end-search.ts';
import { type AwaitedMessage, isLive, MessageEndWaiters } from './message-end-waiters.ts';
import { polledJobCacheOf } from './polled-job-cache.ts';

/** A leader's in-memory state for `ends` queries. The next leader rebuilds it from the log. */
class LeaderMemory {
  readonly search = new MessageEndSearch();
  readonly waits = new MessageEndWaiters();
  /**
   * Recently awaited messages, by offset. This saves reading them at each poll. It also keeps the
   * queue and sender of a message that is older than the history, because such a message is pruned
   * as soon as it ends.
   */
  readonly awaited = new Map<number, AwaitedMessage>();

  /** Remembers the live messages. Forgets an ended message if it can still be read from the log. */
  remember(log: QuerySource['log'], asked: readonly Asked[]): void {
    for (const one of asked) {
      if (one.origin && isLive(log, one)) {
        this.awaited.set(one.offset, one);
      } else if (one.offset >= historyStartOf(log)) {
        this.awaited.delete(one.offset);
      }
    }
    while (this.awaited.size > limits.awaitedMax) {
      this.awaited.delete(this.awaited.keys().next().value!);
    }
  }
}

const memories = new WeakMap<object, LeaderMemory>();

function memoryOf({ leader }: QuerySource): LeaderMemory {
  if (leader === undefined) {
    throw new BrokerError('partition_unavailable');
  }
  return memories.getOrInsertComputed(leader, () => new LeaderMemory());
}

export const endSearchOf = (source: QuerySource): MessageEndSearch => memoryOf(source).search;

/** The calls that wait at this leader. Undefined if none ever did. */
export const endWaitersOf = (leader: object): MessageEndWaiters | undefined =>
  memories.get(leader)?.waits;

/** An offset without a message of a queue: it was pruned, or it holds another kind of entry. */
type Missing = { readonly offset: number; readonly origin?: undefined; readonly isPruned: boolean };
type Asked = AwaitedMessage | Missing;

/**
 * Reports how messages of queues have ended, with their results. If none has ended, it first waits
 * for one.
 */
export async function awaitMessageEnds(
  source: QuerySource,
  query: QueryOf<'ends'>,
): Promise<EndReport[]> {
  const { leader } = source;
  const memory = memoryOf(source);
  const asked = await identify(source, memory, query.offsets);
  const isWaiting = (one: Asked): one is AwaitedMessage =>
    one.origin !== undefined && isLive(source.log, one);
  if (query.waitMs > 0 && source.leader === leader && asked.every(isWaiting)) {
    using _atOnce = source.commitAcksAtOnce();
    await memory.waits.wait(source, asked, query.waitMs, query.waiter);
  }
  if (source.leader !== leader) {
    throw new BrokerError('partition_unavailable');
  }
  memory.remember(source.log, asked);
  const reports = await report(source, memory.search, asked);
  return query.withMoves ? Promise.all(reports.map((one) => withMove(source, one))) : reports;
}

/** Names the copy of a dead letter that has moved. The partition's state only calls it deleted. */
async function withMove(source: QuerySource, one: EndReport): Promise<EndReport> {
  const { offset, origin, end } = one;
  const isDeleted = typeof end === 'object' && end.state === 'dropped' && end.reason === 'deleted';
  if (!isDeleted || source.log.state.lastMove < offset) {
    return one;
  }

  const { search } = memoryOf(source);
  const polled = polledJobCacheOf(source)!;
  if (!polled.moves.has(offset)) {
    const wanted = { offset, queue: origin?.queue, from: offset + 1 };
    const { found } = await search.find(source, [wanted]);
    polled.keepMove(offset, found.get(offset)?.movedTo);
  }

  const movedTo = polled.moves.get(offset);
  return movedTo ? { ...one, end: { ...end, movedTo } } : one;
}

/** Finds the queue and sender of each message. */
async function identify(
  source: QuerySource,
  memory: LeaderMemory,
  offsets: readonly number[],
): Promise<Asked[]> {
  const end = source.log.highWatermark;
  // A deposed leader does not know the newest messages, and must not deny that they exist.
  if (offsets.some((offset) => offset >= end) && !(await source.isStillLeader())) {
    throw new BrokerError('partition_unavailable');
  }
  const known = offsets.map((offset) => {
    if (offset >= end) {
      return { offset, isPruned: false };
    }
    const bytes = memory.awaited.has(offset) ? undefined : source.cached(offset);
    return bytes ? askedOf(offset, Entry.decode(bytes)) : memory.awaited.get(offset);
  });
  const stored = new Map<number, Asked>();
  const unread = offsets.filter((_, at) => known[at] === undefined);
  for await (const { offset, entry } of readEntries(source, unread)) {
    stored.set(offset, askedOf(offset, entry));
  }
  return offsets.map((offset, at) => known[at] ?? stored.get(offset) ?? { offset, isPruned: true });
}

function askedOf(offset: number, { message, timestamp }: IEntry): Asked {
  if (!message || message.address) {
    return { offset, isPruned: false };
  }
  const origin = originOf(message.stream ?? 0, keptJobOf(offset, message, timestamp ?? 0));
  return { offset, origin, endsFrom: offset + 1 };
}

function originOf(queue: number, { sender, tokenHash, sentAt, digest }: IKeptJob): MessageOrigin {
  return {
    queue,
    sender: sender ?? '',
    tokenHash: tokenHash ?? 0,
    sentAt: sentAt ?? 0,
    digest: digest ?? '',
  };
}

async function report(
  source: QuerySource,
  search: MessageEndSearch,
  asked: readonly Asked[],
): Promise<EndReport[]> {
  const reports: EndReport[] = [];
  const dead: AwaitedMessage[] = [];
  const unknown: Asked[] = [];
  for (const one of asked) {
    const end = endInState(source.log, one);
    if (end === undefined) {
      unknown.push(one);
    } else if (end === 'dead') {
      dead.push(one as AwaitedMessage);
    } else {
      reports.push({ offset: one.offset, origin: one.origin, end, ...progressOf(source, one) });
    }
  }
  const read = await Promise.all([
    reportDeadLetters(source, dead),
    reportFromLog(source, search, unknown),
  ]);
  return reports.concat(...read);
}

function progressOf(
  { leader }: QuerySource,
  { origin, offset }: Asked,
): Pick<EndReport, 'progress'> {
  const progress = origin && leader?.dispatcher(origin.queue)?.leases.get(offset)?.progress;
  return progress ? { progress } : {};
}

async function reportFromLog(
  source: QuerySource,
  search: MessageEndSearch,
  asked: readonly Asked[],
): Promise<EndReport[]> {
  const wanted = asked.map((one) => ({
    ...one,
    queue: one.origin?.queue,
    from: one.origin ? one.endsFrom : one.offset + 1,
  }));
  const { found, isPartial } = await search.find(source, wanted);
  return wanted.map(({ offset, origin, queue, from }) => {
    const hit = found.get(offset);
    if (hit) {
      const unknown = { queue: hit.queue, sender: '', tokenHash: 0 };
      return {
        offset,
        origin: origin ?? (hit.job ? originOf(hit.queue, hit.job) : unknown),
        end: hit.isResultGone ? 'result_gone' : hit.end,
      };
    }
    const end = isPartial ? 'pending' : endWithoutEntry(source.log, queue, from);
    const { shortHistoryMs } = source;
    return {
      offset,
      origin,
      end,
      ...(end === 'result_gone' && shortHistoryMs !== undefined && { shortHistoryMs }),
    };
  });
}

/**
 * Looks up a message's end in the partition's state. Undefined if the log must be searched. The
 * state records no acks, and forgets the other outcomes of old messages.
 */
function endInState(log: QuerySource['log'], one: Asked): EndReport['end'] | 'dead' | undefined {
  if (one.origin === undefined) {
    return one.isPruned ? undefined : 'message_not_found';
  }
  if (isLive(log, one)) {
    one.endsFrom = log.highWatermark;
    return 'pending';
  }
  const queue = log.state.groups.get(one.origin.queue);
  if (queue?.dead.has(one.offset)) {
    return 'dead';
  }
  const outcome = queue?.ended.outcomeAt(one.offset);
  return outcome === undefined ? undefined : endOfOutcome(outcome);
}

/**
 * The end of a message that no entry lists. Purging or deleting a queue drops its messages without
 * listing them.
 */
function endWithoutEntry(
  log: QuerySource['log'],
  queue: number | undefined,
  from: number,
): EndReport['end'] {
  if (queue === undefined || from < historyStartOf(log)) {
    return 'result_gone';
  }
  return { state: 'dropped', reason: log.state.groups.has(queue) ? 'purged' : 'deleted' };
}

async function reportDeadLetters(
  source: QuerySource,
  letters: readonly AwaitedMessage[],
): Promise<EndReport[]> {
  const byQueue = Map.groupBy(letters, ({ origin }) => source.log.state.groups.get(origin.queue)!);
  const reports = Array.from(byQueue, async ([queue, own]) => {
    const offsets = own.map(({ offset }) => offset);
    const causes = await readDeadLetterCauses(source, queue, offsets);
    return own.map(({ offset, origin }): EndReport => {
      const { reason, error } = causes.get(offset) ?? {};
      return {
        offset,
        origin,
        end: { state: 'dead', reason: reason || undefined, error: error || undefined },
      };
    });
  });
  return (await Promise.all(reports)).flat();
}
