// Decides who the sender of a message is. A message stores only a name, and a freed name can have a
// new user.
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { UserRecord } from '../../core/catalog/catalog-record.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { PublishMessage } from '../../core/partition/input-and-effect-types.ts';
import { allowedSkewMs } from '../../runtime/time/compare-clocks.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { PartitionPort } from '../partition-ports.ts';

interface SentMessage {
  /** The id of its queue or topic. */
  readonly stream: number;
  readonly sender: string;
  /** Undefined if the message was pruned. */
  readonly sentAt: number | undefined;
}

/**
 * The queues of each user that have no unique job older than the account. They can never get one.
 */
const queuesWithoutOlderJobs = new WeakMap<UserRecord, Set<number>>();

/**
 * The earliest publish time that a message of this account can have in a queue or topic. Ids are
 * catalog offsets, so one with a higher id than the user's is younger than the account, whatever
 * the clocks say.
 */
function earliestSend(user: UserRecord | undefined, stream: number): number {
  return user === undefined || stream > user.id ? 0 : user.createdAt - allowedSkewMs;
}

/**
 * Whether the actor's user sent a message. Nobody is the sender of a message that is older than
 * their account.
 */
export function isSentBy(
  state: CatalogState,
  { user }: Actor,
  { stream, sender, sentAt }: SentMessage,
): boolean {
  return (
    sender === user && (sentAt === undefined || sentAt >= earliestSend(state.user(user), stream))
  );
}

/** Whether the sender of a message is not a deleted user whose name a new one has taken. */
export const isSameAccount = (state: CatalogState, sent: SentMessage): boolean =>
  isSentBy(state, { user: sent.sender, admin: false }, sent);

/**
 * For each message that may replace only its user's jobs, sets where the jobs of that account
 * begin.
 */
export async function limitReplacing(
  { state }: CatalogService,
  actor: Actor,
  port: PartitionPort,
  messages: readonly PublishMessage[],
): Promise<readonly PublishMessage[]> {
  const user = state.user(actor.user);
  if (user === undefined) {
    return messages;
  }
  const starts = new Map<number, number>();
  for (const { replace, message } of messages) {
    const queue = message.stream ?? 0;
    if (replace === 'own' && queue !== 0 && !starts.has(queue)) {
      starts.set(queue, await ownJobsFrom(user, port, queue));
    }
  }
  return messages.map((item) => {
    const ownFrom = starts.get(item.message.stream ?? 0);
    return ownFrom ? { ...item, ownFrom } : item;
  });
}

/**
 * The offset from which the unique jobs of a queue can be this account's. An internal user has no
 * account.
 */
export async function ownJobsFrom(
  user: UserRecord | undefined,
  port: PartitionPort,
  queue: number,
): Promise<number> {
  const fromTheStart = 0;
  if (user === undefined) {
    return fromTheStart;
  }
  const before = earliestSend(user, queue);
  if (before <= 0 || queuesWithoutOlderJobs.get(user)?.has(queue)) {
    return fromTheStart;
  }
  const from = await port.query({ type: 'endOfOlderJobs', group: queue, before });
  if (from === fromTheStart) {
    queuesWithoutOlderJobs.getOrInsert(user, new Set()).add(queue);
  }
  return from;
}
