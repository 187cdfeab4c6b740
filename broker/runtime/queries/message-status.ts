import type { IMessage } from '../../../proto/log-messages.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import { isMatch } from './is-match.ts';
import { beginHistory, messageHistory } from './message-history.ts';
import type { AnswerOf, MessageState, QueryOf, StatusInGroup } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';
import { readMessage } from './read-message.ts';
import { whyEnded } from './why-ended.ts';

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
  const reason = (await whyEnded(source, group, offset, state))?.reason;
  const due = dueAt === undefined ? {} : { dueAt };
  const expiry = state === 'ready' || state === 'scheduled' ? expiryOf(group, offset, publishedAt) : {};
  return { kind, name: group.definition.name, state, reason, attempts, ...due, ...expiry, ...now };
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
