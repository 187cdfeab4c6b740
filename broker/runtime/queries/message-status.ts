import { Entry, type IMessage } from '../../../proto/log-messages.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import { type GroupFold, messageSize } from '../../core/group/group-fold.ts';
import { droppedReasons } from './event-of.ts';
import { matchesFrom } from './find-matches.ts';
import { beginHistory, messageHistory } from './message-history.ts';
import type { AnswerOf, MessageState, QueryOf, StatusInGroup } from './partition-query.ts';
import { groupIn, type QuerySource } from './query-source.ts';
import { readDeadLetterCauses } from './read-entries.ts';

/** The state of a message in each of its groups. Rejects with `message_gone` or `message_not_found`. */
export async function messageStatus(
  source: QuerySource,
  { offset, history }: QueryOf<'status'>,
): Promise<AnswerOf<QueryOf<'status'>>> {
  const { bytes, message, publishedAt } = await readMessage(source, offset);
  const { fold } = source.log;
  const { stream, address } = { stream: message.stream ?? 0, address: message.address ?? '' };
  // The outcome of a message is forgotten with the history, even if its row still exists.
  if (offset < fold.trimmed && !fold.isRetained(offset, stream, address)) throw new BrokerError('message_gone');
  const groups = await groupsOf(source, offset, message);
  if (groups.length > 0 || address !== '') {
    // Start the searches before the next await, so that the events match the reported state.
    const searches = history ? groups.map((group) => beginHistory(source, group, offset)) : [];
    const states = await Promise.all(groups.map((group) => statusIn(source, group, { offset, publishedAt })));
    if (!history) return { bytes, groups: states };
    const told = await messageHistory(source, searches, offset);
    return { bytes, groups: states.map((state, index) => ({ ...state, ...told[index]! })) };
  }
  const gone = { kind: 'queue', name: `#${stream}`, state: 'dropped', reason: 'deleted', attempts: 0 } as const;
  return { bytes, groups: [gone] };
}

/** The existing groups that a message belongs to. */
async function groupsOf(source: QuerySource, offset: number, message: IMessage): Promise<DeliveryGroup[]> {
  const { fold } = source.log;
  const { stream, address } = message;
  if (!address) {
    const queue = fold.groups.get(stream ?? 0);
    return queue === undefined ? [] : [queue];
  }
  const groups: DeliveryGroup[] = [];
  for (const group of fold.subscriptionsOf(address)) {
    if (await isMatch(source, group, offset, message)) groups.push(group);
  }
  return groups;
}

async function statusIn(
  source: QuerySource,
  group: DeliveryGroup,
  { offset, publishedAt }: { readonly offset: number; readonly publishedAt: number },
): Promise<StatusInGroup> {
  const state = stateOf(source, group, offset);
  const attempts = group.attemptsOfLive(offset) ?? group.dead.get(offset)?.attempts ?? 0;
  const kind = group.isSubscription ? 'subscription' : 'queue';
  const lease = state === 'leased' ? source.leader?.dispatcher(group.id)?.leases.get(offset) : undefined;
  const dueAt = state === 'scheduled' ? group.scheduled.get(offset)?.at : undefined;
  const now = lease === undefined ? {} : { leaseUntil: lease.deadline, consumer: lease.consumer };
  const reason = await endReason(source, group, offset, state);
  const due = dueAt === undefined ? {} : { dueAt };
  const expiry = state === 'ready' || state === 'scheduled' ? expiryOf(group, offset, publishedAt) : {};
  return { kind, name: group.definition.name, state, reason, attempts, ...due, ...expiry, ...now };
}

/** Why a message became a dead letter or was dropped. Undefined in other states. */
async function endReason(source: QuerySource, group: DeliveryGroup, offset: number, state: MessageState) {
  if (state === 'dropped') return droppedReasons[group.ended.outcomeAt(offset) ?? 0] ?? 'dropped';
  return state === 'dead' ? (await readDeadLetterCauses(source, group, [offset])).get(offset)?.reason : undefined;
}

function expiryOf(group: DeliveryGroup, offset: number, publishedAt: number): Pick<StatusInGroup, 'expiresAt'> {
  const expiresAt = group.deadlineOf(offset, publishedAt);
  return Number.isFinite(expiresAt) ? { expiresAt } : {};
}

function stateOf({ leader }: QuerySource, group: DeliveryGroup, offset: number): MessageState {
  const state = group.stateOf(offset);
  if (state !== 'waiting') return state;
  return leader?.dispatcher(group.id)?.leases.has(offset) ? 'leased' : 'ready';
}

/**
 * Finds a group's message for deletion. Rejects with `queue_not_found`, `message_gone`, or `message_not_found`, also
 * for a message of another group.
 */
export async function locateMessage(
  source: QuerySource,
  { group: id, offset }: QueryOf<'locate'>,
): Promise<AnswerOf<QueryOf<'locate'>>> {
  const group = groupIn(source, id);
  const { message } = await readMessage(source, offset);
  if (!(await isMatch(source, group, offset, message))) throw new BrokerError('message_not_found');
  const from = (await matchesFrom(source, group.id, offset, 1))?.from ?? offset;
  return { from, size: messageSize(message) };
}

/** Whether the message at this offset belongs to the queue or subscription. */
async function isMatch(source: QuerySource, group: DeliveryGroup, offset: number, message: IMessage): Promise<boolean> {
  const { fold } = source.log;
  if (!message.address) return group.id === message.stream;
  if (!fold.subscriptionsOf(message.address).includes(group)) return false;
  if (group.returned.has(offset) || group.scheduled.has(offset) || group.dead.has(offset)) return true;
  if (group.live > 0 && group.isWaitingInOrder(offset)) {
    return (await matchesFrom(source, group.id, offset, 1))?.offsets[0] === offset;
  }
  return hasEndedIn(fold, group, offset, message);
}

/**
 * Whether the message is known to have ended in this subscription. That is forgotten with the history, even if the
 * topic keeps the message. A backfilled subscription got only the messages that its topics kept then, so nothing is
 * known about messages that they no longer keep.
 */
function hasEndedIn(fold: GroupFold, group: DeliveryGroup, offset: number, { stream }: IMessage): boolean {
  if (offset < fold.trimmed || offset < group.start || offset >= group.nextMatchFrom) return false;
  const keptFrom = fold.topics.get(stream ?? 0)?.trimmed ?? Number.POSITIVE_INFINITY;
  return group.definition.fill === undefined || offset >= keptFrom;
}

/** Reads one message. Throws `message_gone` if it was pruned, `message_not_found` if the offset holds no message. */
async function readMessage({ partition, log, storage }: QuerySource, offset: number) {
  if (offset >= log.highWatermark) throw new BrokerError('message_not_found');
  const [row] = await storage.readOffsets(partition, [offset], { rows: 1, bytes: 1 });
  if (row === undefined) throw new BrokerError('message_gone');
  const { message, timestamp } = Entry.decode(row.bytes);
  if (!message) throw new BrokerError('message_not_found');
  return { bytes: row.bytes, message, publishedAt: timestamp ?? 0 };
}
