import {
  type IEntry,
  type ISettled,
  Outcome,
  PurgeScope,
} from '../../../proto/log/protobuf-types.ts';
import { shownDueTime } from '../../../proto/shared/merge-postpone-rules.ts';
import type { MessageEvent } from '../queries/partition-query-types.ts';

export const droppedReasons: Readonly<Record<number, string>> = {
  [Outcome.DROPPED_OVERFLOW]: 'overflow',
  [Outcome.DROPPED_PURGED]: 'purged',
  [Outcome.DROPPED_CANCELLED]: 'replaced',
  [Outcome.DROPPED_SEEK]: 'seek',
  [Outcome.DROPPED_DELETED]: 'deleted',
};

type Event = Omit<MessageEvent, 'at'>;

interface MessageLocation {
  readonly group: number;
  readonly offset: number;
  /**
   * Whether the message has no delivery history yet. Only then does an ack of an offset range apply
   * to it.
   */
  readonly isInOrder: boolean;
}

/**
 * Reports what a log entry did to one message of a group, such as an ack, if anything. `before` is
 * the message's previous event, or `unknown` if that was pruned.
 */
export function messageEventOf(
  entry: IEntry,
  entryOffset: number,
  message: Omit<MessageLocation, 'isInOrder'>,
  before: MessageEvent | 'unknown' | undefined,
): MessageEvent | undefined {
  const location = { ...message, isInOrder: before === undefined };
  const event =
    settled(entry, location) ??
    replaced(entry, location) ??
    returned(entry, location) ??
    postponed(entry, location) ??
    revived(entry, location) ??
    (before === 'unknown' ? undefined : swept(entry, entryOffset, location, before));
  return event && { at: entry.timestamp ?? 0, ...event };
}

function settled({ settled: entry }: IEntry, location: MessageLocation): Event | undefined {
  if (entry?.group !== location.group) {
    return undefined;
  }
  const by = entry.by || undefined;
  if (entry.outcome === Outcome.DEAD) {
    const letter = entry.dead?.find((each) => each.offset === location.offset);
    if (letter === undefined) {
      return undefined;
    }
    const { attempts, error, reason } = letter;
    return {
      type: 'dead',
      by,
      attempts: attempts ?? 0,
      reason: reason || undefined,
      error: error || undefined,
    };
  }
  if (!listsMessage(entry, location)) {
    return undefined;
  }
  if (entry.outcome === Outcome.ACKED) {
    return { type: 'acked', by };
  }
  if (entry.outcome === Outcome.EXPIRED) {
    return { type: 'expired' };
  }
  return {
    type: 'dropped',
    by,
    reason: droppedReasons[entry.outcome ?? 0],
    ...movedToOf(entry, location.offset),
  };
}

/** Names the copy of a dead letter, if the entry says that it moved. */
export function movedToOf({ moved }: ISettled, offset: number): Pick<Event, 'movedTo'> | undefined {
  const letter = moved?.find((one) => one.offset === offset);
  return letter && { movedTo: { queue: letter.queue ?? '', id: letter.id ?? '' } };
}

function replaced({ message }: IEntry, { offset }: MessageLocation): Event | undefined {
  if (message?.replaces?.offset !== offset) {
    return undefined;
  }
  return { type: 'dropped', by: message.publishedBy || undefined, reason: 'replaced' };
}

function returned(
  { returned: entry }: IEntry,
  { group, offset }: MessageLocation,
): Event | undefined {
  const message =
    entry?.group === group ? entry.messages?.find((each) => each.offset === offset) : undefined;
  if (message === undefined) {
    return undefined;
  }
  const { attempts, dueAt, error, reason } = message;
  return {
    type: 'returned',
    by: entry?.by || undefined,
    attempts: attempts ?? 0,
    reason: reason || undefined,
    error: error || undefined,
    dueAt: dueAt || undefined,
  };
}

function postponed(
  { postponed: entry }: IEntry,
  { group, offset }: MessageLocation,
): Event | undefined {
  const message =
    entry?.group === group ? entry.messages?.find((each) => each.offset === offset) : undefined;
  return message && { type: 'postponed', dueAt: shownDueTime(message.dueAt ?? 0) };
}

function revived({ due, redriven, sought }: IEntry, location: MessageLocation): Event | undefined {
  const { group, offset } = location;
  if (due?.group === group && !due.isStaged && due.offsets?.includes(offset)) {
    return { type: 'due', ...(due.by && { by: due.by }) };
  }
  if (redriven?.group === group && redriven.offsets?.includes(offset)) {
    return { type: 'redriven', by: redriven.by || undefined };
  }
  if (sought?.group !== group) {
    return undefined;
  }
  if (sought.again?.some((each) => each.offset === offset)) {
    return { type: 'again' };
  }
  return listsMessage(sought, location) ? { type: 'dropped', reason: 'seek' } : undefined;
}

/**
 * Returns a `dropped` history event if a log entry removed the message in bulk, by a purge or a
 * seek to the end.
 */
function swept(
  { purged, seekBegun }: IEntry,
  entryOffset: number,
  { group }: MessageLocation,
  before: MessageEvent | undefined,
): Event | undefined {
  const isDead = before?.type === 'dead';
  const isLive = before === undefined || liveTypes.has(before.type);
  if (purged?.group === group) {
    const isMeant =
      purged.scope === PurgeScope.PURGE_ALL || (purged.scope === PurgeScope.PURGE_DEAD) === isDead;
    return (isLive || isDead) && isMeant
      ? { type: 'dropped', by: purged.by || undefined, reason: 'purged' }
      : undefined;
  }
  // A seek to the end has no later entries that list the skipped messages.
  const isPassed = seekBegun?.group === group && (seekBegun.from ?? 0) >= entryOffset;
  return isPassed && isLive
    ? { type: 'dropped', by: seekBegun.by || undefined, reason: 'seek' }
    : undefined;
}

const liveTypes: ReadonlySet<MessageEvent['type']> = new Set([
  'returned',
  'postponed',
  'due',
  'redriven',
  'again',
]);

/**
 * Whether an entry lists a message. Its intervals cover only messages that are delivered in order.
 */
export function listsMessage(
  { exceptions, intervals }: Pick<ISettled, 'exceptions' | 'intervals'>,
  { isInOrder, offset }: Omit<MessageLocation, 'group'>,
): boolean {
  if (exceptions?.includes(offset)) {
    return true;
  }
  const pairs = (isInOrder && intervals) || [];
  for (let i = 0; i < pairs.length; i += 2) {
    if (pairs[i]! <= offset && offset < pairs[i + 1]!) {
      return true;
    }
  }
  return false;
}
