import { type ISeekBegun, type ISought, Outcome } from '../../../../proto/log/protobuf-types.ts';
import { lastWidening, reachesAt } from './naive-filter.ts';
import {
  acceptAgain,
  end,
  exceptionAt,
  inIntervals,
  isHeld,
  isLive,
  mustMatchTotals,
  type NaiveQueue,
  type NaiveSeek,
} from './naive-queue.ts';
import type { NaivePublished } from './naive-topics.ts';
import { must } from './naive-violation.ts';

export function beginSeek(queue: NaiveQueue, offset: number, begun: ISeekBegun, now: number): void {
  const from = begun.from ?? 0;
  must(queue.filter !== '', `queue ${queue.id} is moved`);
  must(
    !queue.filling && !queue.seek,
    `subscription ${queue.name} is moved while it is filled or moved already`,
  );
  must(from <= offset, `subscription ${queue.name} is moved to ${from} by the entry ${offset}`);
  queue.moves += 1;
  queue.movedAt = offset;
  queue.movedTime = now;
  for (const message of queue.messages) {
    if (isHeld(message)) {
      message.moves = queue.moves;
    }
  }
  if (from === offset) {
    for (const message of queue.messages) {
      if (isLive(message)) {
        end(message, Outcome.DROPPED_SEEK);
      }
    }
    return;
  }
  const ended = new Set(queue.messages.filter((message) => !isHeld(message)));
  const widenedAt = lastWidening(queue.filterSets);
  queue.seek = { from, time: begun.time ?? 0, until: offset, next: 0, widenedAt, ended };
}

/**
 * Applies one slice of a seek. It must skip exactly the waiting messages before the position, and
 * redeliver the ended ones after it.
 */
export function applySought(
  queue: NaiveQueue,
  sought: ISought,
  kept: readonly NaivePublished[],
  now: number,
): void {
  const { seek } = queue;
  must(seek !== undefined, `subscription ${queue.name} is not being moved`);
  const until = sought.until ?? 0;
  must(until >= seek.next, `a slice of ${queue.name} reaches back to ${until}`);
  must(
    Boolean(sought.done) === until >= seek.until,
    `a slice of ${queue.name} up to ${until} is not the last one`,
  );
  const slice = { ...seek, until: Math.min(until, seek.until) };
  passOver(queue, slice, sought);
  requeue(queue, Math.min(slice.until, seek.widenedAt), sought);
  comeAgain(queue, slice, sought, kept, now);
  queue.seek = sought.done ? undefined : { ...seek, next: until };
}

type Position = Pick<NaivePublished, 'offset' | 'publishedAt'>;

const isInSlice = ({ next, until }: NaiveSeek, { offset }: Position) =>
  offset >= next && offset < until;

const isBefore = ({ from, time }: NaiveSeek, { offset, publishedAt }: Position) =>
  offset < from || publishedAt < time;

function passOver(
  queue: NaiveQueue,
  slice: NaiveSeek,
  { intervals, exceptions, count, bytes }: ISought,
): void {
  const inOrder = inIntervals(queue, intervals ?? [], { isExact: false });
  const over = [...inOrder, ...(exceptions ?? []).map((offset) => exceptionAt(queue, offset))];
  const expected = queue.messages.filter(
    (one) => isLive(one) && isInSlice(slice, one) && isBefore(slice, one),
  );
  const said = over.map(({ offset }) => offset).sort((a, b) => a - b);
  const wanted = expected.map(({ offset }) => offset);
  must(
    said.join() === wanted.join(),
    `${queue.name} passes over ${said.join()} and not ${wanted.join()}`,
  );
  mustMatchTotals(over, count ?? 0, bytes ?? 0);
  for (const message of over) {
    end(message, Outcome.DROPPED_SEEK);
  }
}

/** Checks that a slice requeues exactly the messages that wait in log order below an offset. */
function requeue(queue: NaiveQueue, below: number, { requeued }: ISought): void {
  const expected = queue.messages.filter(
    ({ state, isException, offset }) => state === 'waiting' && !isException && offset < below,
  );
  const said = (requeued ?? []).join();
  const wanted = expected.flatMap(({ offset, size }) => [offset, size]).join();
  must(said === wanted, `${queue.name} requeues ${said} and not ${wanted}`);
  for (const message of expected) {
    message.isException = true;
  }
  queue.requeuedBelow = Math.max(queue.requeuedBelow, below);
}

function comeAgain(
  queue: NaiveQueue,
  slice: NaiveSeek,
  { again }: ISought,
  kept: readonly NaivePublished[],
  now: number,
): void {
  const said = new Map((again ?? []).map((one) => [one.offset ?? 0, one]));
  for (const published of kept) {
    if (!isInSlice(slice, published) || !reachesAt(queue, queue.movedAt, published)) {
      continue;
    }
    const { offset } = published;
    const before = queue.messages.find((one) => one.offset === offset);
    const one = said.get(offset);
    said.delete(offset);
    const may =
      !isBefore(slice, published) &&
      !(before && isHeld(before)) &&
      now < deadlineOf(queue, published, 'most');
    const hadEnded = before === undefined || slice.ended.has(before);
    if (one === undefined) {
      const mustCome = may && hadEnded && now < deadlineOf(queue, published, 'least');
      must(!mustCome, `${queue.name} is not given ${offset} again`, 'missed');
    } else {
      must(may, `${queue.name} is given ${offset} again`, 'misdirected');
      acceptAgain(queue, published, one, now);
    }
  }
  must(said.size === 0, `${queue.name} is given ${[...said.keys()].join()}`, 'misdirected');
}

function deadlineOf(
  queue: NaiveQueue,
  { publishedAt, expiresAt }: NaivePublished,
  which: 'least' | 'most',
): number {
  const ofQueue = publishedAt + (which === 'least' ? queue.leastTtl : queue.mostTtl);
  return Math.min(ofQueue, expiresAt || Number.POSITIVE_INFINITY);
}
