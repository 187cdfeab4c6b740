import { type IMessage, Outcome } from '../../../../proto/log/protobuf-types.ts';
import { end, isLive, type NaiveMessage, type NaiveQueue } from './naive-queue.ts';
import { must } from './naive-violation.ts';

/** The messages that hold an id, oldest first. A message loses its id when it ends or dies. */
function holdersOf({ hasUniqueIds, messages }: NaiveQueue, id: string): NaiveMessage[] {
  return hasUniqueIds && id !== ''
    ? messages.filter(
        (one) => one.dedupId === id && isLive(one) && (one.regainedAfter ?? 0) === one.deaths,
      )
    : [];
}

/** Checks that a redriven job gets its id back only if nobody holds that. */
export function regainId(queue: NaiveQueue, message: NaiveMessage, dedupId: string): void {
  must(
    queue.hasUniqueIds && message.dedupId === dedupId,
    `${message.offset} gets an id that it never had`,
  );
  must(
    holdersOf(queue, dedupId).length === 0,
    `${message.offset} gets an id that another job holds`,
  );
  message.regainedAfter = message.deaths;
}

/** Whether a message must wait for an earlier one with its id. */
export function isBehind(queue: NaiveQueue, message: NaiveMessage): boolean {
  return holdersOf(queue, message.dedupId).indexOf(message) > 0;
}

/** Whether a live message holds its id, and no other one does. */
export function isOnlyHolder(queue: NaiveQueue, message: NaiveMessage): boolean {
  const holders = holdersOf(queue, message.dedupId);
  return holders.length === 1 && holders[0] === message;
}

/** Checks that each message which is dropped for its replacement has one. */
export function recordReplaced(
  queue: NaiveQueue,
  messages: readonly NaiveMessage[],
  at: number,
): void {
  for (const message of messages) {
    const holders = holdersOf(queue, message.dedupId);
    must(
      holders.slice(0, -1).includes(message),
      `${message.offset} is dropped, but no later message holds its id`,
    );
    message.replacedAt = at;
  }
}

/** Checks a new message against the holders of its id, and drops the one that it replaces. */
export function meetHolders(queue: NaiveQueue, offset: number, message: IMessage, at: number) {
  const holders = holdersOf(queue, message.dedupId ?? '');
  const producer = message.producer ?? '';
  const sequence = message.sequence ?? 0;
  const unique = { producer, sequence, metHolder: holders.length > 0 };
  if (message.replaces) {
    const old = holders.pop();
    must(
      old !== undefined && old.offset === message.replaces.offset,
      `${offset} replaces no newest holder of its id`,
    );
    must(old.size === message.replaces.size, `${offset} gives the wrong size for ${old.offset}`);
    const isLater =
      producer !== '' && old.unique?.producer === producer && old.unique.sequence > sequence;
    must(!isLater, `${offset} replaces ${old.offset}, a later send of its producer`);
    end(old, Outcome.DROPPED_CANCELLED);
    old.replacedAt = at;
  }
  must(
    holders.length === 0 || Boolean(message.dueAt),
    `${offset} is ready while ${holders[0]?.offset} holds its id`,
  );
  return unique;
}
