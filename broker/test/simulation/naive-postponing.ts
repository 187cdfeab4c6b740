import type { IPostponeRule, IReturned } from '../../../proto/log/log-messages.ts';
import {
  find,
  inIntervals,
  isAscending,
  type NaiveMessage,
  type NaiveQueue,
} from './naive-queue.ts';
import { must } from './naive-violation.ts';

export function setPostponeRule(queue: NaiveQueue, { search, rate, until }: IPostponeRule): void {
  queue.postponeRule = search
    ? { word: search, hasRate: Boolean(rate), until: until ?? 0 }
    : undefined;
}

const isReadyOrPostponed = ({ state, isPostponed }: NaiveMessage) =>
  state === 'waiting' || (state === 'scheduled' && isPostponed === true);

/**
 * Postpones messages, after checking that the queue's rule covers them and that none would expire.
 */
export function postpone(queue: NaiveQueue, entry: IReturned, now: number): void {
  const rule = queue.postponeRule;
  must(rule !== undefined && now < rule.until, `queue ${queue.id} postpones without a rule`);
  const inOrder = inIntervals(queue, entry.intervals ?? []);
  const offsets = (entry.messages ?? []).map(({ offset }) => offset ?? 0);
  must(offsets.length > 0 && isAscending(offsets), 'postponed messages ascend');
  for (const { offset } of inOrder) {
    must(offsets.includes(offset), `${offset} leaves the order and is not named`);
  }
  for (const one of entry.messages ?? []) {
    const message = find(queue, one.offset ?? 0);
    const { offset, state } = message;
    const dueAt = one.dueAt ?? 0;
    must(isReadyOrPostponed(message), `${offset} is postponed and is ${state}`);
    must(
      message.isException || inOrder.includes(message),
      `${offset} is postponed without its interval`,
    );
    must(message.payload.includes(rule.word), `${offset} is postponed and does not match`);
    must(
      one.size === message.size && one.attempts === message.attempts,
      `${offset} changes as it is postponed`,
    );
    must(
      rule.hasRate ? dueAt >= now : dueAt === rule.until,
      `${offset} is postponed until ${dueAt}`,
    );
    must(
      message.expiresAt === 0 || dueAt <= message.expiresAt,
      `${offset} is postponed beyond its expiry`,
    );
    Object.assign(message, {
      state: 'scheduled',
      isException: true,
      isPostponed: true,
      wasPostponed: true,
      dueAt,
    });
  }
}
