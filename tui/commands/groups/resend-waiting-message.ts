// The steps of `resend --waiting`, which replaces a message that consumers may receive at any
// moment.
import { searchTerm } from '../../../proto/shared/text/search/search-term.ts';
import type {
  BrowsedMessage,
  BrowseQuery,
  MessageStatus,
  Queue,
  Subscription,
} from '../../client/client.ts';
import { unsettledCount } from '../../operations/unsettled-count.ts';
import { countText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { fetchShownMessage } from './purge-pause-delete-commands.ts';

/** A message, and its state in its queue. */
export interface QueuedMessage {
  readonly message: MessageStatus;
  readonly groupStatus: MessageStatus['groups'][number];
}

/**
 * Fetches a ready or scheduled message of a queue. @throws CommandError if it is in another state
 */
export async function fetchWaitingMessage(
  name: string,
  id: string,
  context: CommandContext,
): Promise<QueuedMessage> {
  const message = await fetchShownMessage(id, context);
  const groupStatus = message.groups.find((group) => group.kind === 'queue' && group.name === name);
  if (groupStatus === undefined) {
    throw new CommandError('message_not_found', `Queue ${name} has no message ${id}.`);
  }
  const { state } = groupStatus;
  if (state === 'ready' || state === 'scheduled') {
    return { message, groupStatus };
  }
  const fact =
    state === 'leased' || state === 'acked' ? `ran meanwhile, and is ${state}` : `is ${state}`;
  throw new CommandError('message_gone', `Message ${id} ${fact}. Nothing was sent.`);
}

async function* browsed(
  name: string,
  query: BrowseQuery,
  context: CommandContext,
): AsyncGenerator<BrowsedMessage> {
  const queue = (await context.client()).queue(name);
  let cursor: string | undefined;
  do {
    const page = await queue.browse({ ...query, ...(cursor && { cursor }) }, context.call);
    yield* page.messages;
    cursor = page.cursor;
  } while (cursor);
}

/**
 * Counts the messages of the same key that wait behind this one. Only the first message of a key
 * knows its count.
 */
async function countBehind(
  { message, groupStatus }: QueuedMessage,
  context: CommandContext,
): Promise<number> {
  const { blocks = 0, blockedBy, name, state } = groupStatus;
  if (blockedBy === undefined || state !== 'ready') {
    return blocks;
  }
  const first = await (await context.client()).messages.status(blockedBy, context.call);
  let behind = first.groups[0]?.blocks ?? 0;
  const search = searchTerm('key', message.key);
  for await (const other of browsed(name, { state, ...(search && { search }) }, context)) {
    if (other.blockedBy === blockedBy) {
      behind -= 1;
    }
    if (other.id === message.id) {
      break;
    }
  }
  return Math.max(0, behind);
}

/** Says how many messages of its key will overtake a correction. Undefined if none will. */
export async function overtakingText(
  queued: QueuedMessage,
  context: CommandContext,
): Promise<string | undefined> {
  const count = await countBehind(queued, context);
  if (count === 0) {
    return undefined;
  }
  return `The correction cannot keep its place: ${countText(count, 'message')} with the key ${queued.message.key} will overtake it.`;
}

/**
 * The due time that a correction keeps. The delay before a retry is not kept. Nor is a
 * postponement, because the rule tests the correction itself.
 */
export function keptDueTime(queued: QueuedMessage | undefined) {
  const { dueAt, attempts, postponed } = queued?.groupStatus ?? {};
  return dueAt !== undefined && attempts === 0 && !postponed ? { deliverAt: dueAt } : {};
}

// The rest serves a correction in two steps: for a subscription, or below feature level 8.

/** The time to live with which a correction expires when its original would have. */
export async function keptExpiry(
  queued: QueuedMessage | undefined,
  { client, call }: CommandContext,
) {
  const expiresAt = queued?.groupStatus.expiresAt;
  if (expiresAt === undefined) {
    return {};
  }
  // The node's clock counts, and this machine's may differ.
  const { at } = await (await client()).stats({ scope: 'names' }, call);
  return { ttlMs: Math.max(1, Date.parse(expiresAt) - Date.parse(at)) };
}

/** Refuses a correction for which a full queue or subscription would drop another message. */
export function requireCapacity(group: Queue | Subscription, bytes: number): void {
  const { maxLength, maxBytes, overflow } = group.options;
  const isFull =
    (maxLength > 0 && unsettledCount(group) >= maxLength) ||
    (maxBytes > 0 && group.bytes + bytes > maxBytes);
  if (!isFull || overflow !== 'drop-oldest') {
    return;
  }
  const detail = `${group.name} would drop another message for the correction. Raise its limit, or wait for room.`;
  throw new CommandError('queue_full', detail);
}

/** The dedup id of a message, if its queue keeps jobs unique. */
async function uniqueIdOf(
  { message: { dedupId }, groupStatus }: QueuedMessage,
  context: CommandContext,
) {
  if (dedupId === '') {
    return undefined;
  }
  const { options } = await (await context.client()).queues.info(groupStatus.name, context.call);
  if (options.dedupUntil !== 'end') {
    return undefined;
  }
  if (dedupId !== undefined) {
    return dedupId;
  }
  throw new CommandError(
    'upgrade_needed',
    'This node does not report the dedup id of a unique job. Upgrade it.',
  );
}

/**
 * Warns that the sender of a unique job loses it to the user who corrects it. Undefined if that
 * does not apply.
 */
export async function newSenderText(
  queued: QueuedMessage,
  context: CommandContext,
): Promise<string | undefined> {
  if ((await uniqueIdOf(queued, context)) === undefined) {
    return undefined;
  }
  const { publishedBy } = queued.message;
  const { username } = await (await context.client()).users.me(context.call);
  if (username === publishedBy) {
    return undefined;
  }
  return `The correction will be your job. To cancel or replace it, ${publishedBy} must own the queue or have the admin permission.`;
}

/** The fields that make a send replace a unique job atomically. Undefined for other messages. */
export async function replacingFields(queued: QueuedMessage | undefined, context: CommandContext) {
  const dedupId = queued && (await uniqueIdOf(queued, context));
  if (queued === undefined || dedupId === undefined) {
    return undefined;
  }
  const { id } = queued.message;
  // `replace` drops the newest job with the id. That is another one if this job was redriven, or
  // has a successor.
  const newest = await (await context.client())
    .queue(queued.groupStatus.name)
    .find(dedupId, context.call);
  if (
    newest !== undefined &&
    newest.id !== id &&
    ['ready', 'scheduled', 'leased'].includes(newest.state)
  ) {
    const detail = `The newer job ${newest.id} has the dedup id of ${id}. Edit that one, or delete it.`;
    throw new CommandError('message_gone', detail);
  }
  return { dedupId, replace: true };
}

/**
 * Deletes the original after its correction is stored, unless a consumer has it. Says what happened
 * to it.
 */
export async function removeOriginal(
  { message: { id }, groupStatus }: QueuedMessage,
  context: CommandContext,
) {
  const { messages, queues } = await context.client();
  const { state, reason, attempts } = (await messages.status(id, context.call)).groups[0]!;
  const ran = state === 'leased' || state === 'acked' || attempts > groupStatus.attempts;
  if (state === 'leased' || state === 'acked' || state === 'expired') {
    return { deleted: false, ran };
  }
  if (state === 'dropped') {
    return { deleted: reason === 'replaced', ran };
  }
  await queues.messages.remove(groupStatus.name, id, context.call);
  return { deleted: true, ran };
}
