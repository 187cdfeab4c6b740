// The steps of `resend --waiting`, which replaces a message that consumers may receive at any
// moment.
import { searchTerm } from '../../../proto/shared/text/search/search-term.ts';
import type { BrowsedMessage, BrowseQuery, MessageStatus } from '../../client/client.ts';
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
