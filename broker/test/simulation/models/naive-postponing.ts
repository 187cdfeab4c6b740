import type { IPostponeRule, IReturned } from '../../../../proto/log/protobuf-types.ts';
import { undatedAt } from '../../../../proto/shared/merge-postpone-rules.ts';
import {
  find,
  inIntervals,
  isAscending,
  type NaiveMessage,
  type NaiveQueue,
  type NaiveRule,
} from './naive-queue.ts';
import { must } from './naive-violation.ts';

export function setPostponeRule(queue: NaiveQueue, stored: IPostponeRule): void {
  const { search, or, rate, whenIdle, maxLeased, until, isCorrected } = stored;
  if (search) {
    queue.postponeRule = {
      id: stored.id ?? 0,
      words: [search, ...(or ?? [])],
      hasConditions: Boolean(rate || whenIdle || maxLeased),
      givesSlots: !isCorrected,
      until: until ?? 0,
    };
    queue.rules = { ...queue.rules, [queue.postponeRule.id]: queue.postponeRule };
    return;
  }

  for (const message of queue.messages) {
    const isStranded = message.state === 'scheduled' && message.dueAt === undatedAt;
    must(!isStranded, `the rule ends, and nothing brings ${message.offset} back`);
    message.isStaged = false;
  }
  queue.postponeRule = undefined;
}

const isReadyOrPostponed = ({ state, isPostponed }: NaiveMessage) =>
  state === 'waiting' || (state === 'scheduled' && isPostponed === true);

/** Whether a message is the rule's own, or is a match that the present rule may take. */
function covers(queue: NaiveQueue, rule: NaiveRule, message: NaiveMessage, now: number) {
  if (message.ruleId === rule.id && !rule.givesSlots) {
    return true;
  }
  const isInTime = now < rule.until || (message.ruleId !== undefined && !rule.givesSlots);
  const isMatch = rule.words.some((word) => message.payload.includes(word));
  return rule.id === queue.postponeRule!.id && isInTime && isMatch;
}

/**
 * Postpones messages, after checking that the queue's rule covers them and that none would expire.
 */
export function postpone(queue: NaiveQueue, entry: IReturned, now: number): void {
  must(queue.postponeRule !== undefined, `queue ${queue.id} postpones without a rule`);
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
    const rule = queue.rules![one.ruleId ?? 0]!;
    must(isReadyOrPostponed(message), `${offset} is postponed and is ${state}`);
    must(
      message.isException || inOrder.includes(message),
      `${offset} is postponed without its interval`,
    );
    must(covers(queue, rule, message, now), `${offset} is postponed and does not match`);
    must(
      one.size === message.size && one.attempts === message.attempts,
      `${offset} changes as it is postponed`,
    );
    must(
      rule.hasConditions ? dueAt >= now : dueAt <= rule.until,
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
      isStaged: false,
      ruleId: rule.id,
      dueAt,
    });
  }
}

/** The state that users see. A staged message counts as scheduled. */
export const shownState = ({ state, isStaged }: NaiveMessage): NaiveMessage['state'] =>
  state === 'waiting' && isStaged ? 'scheduled' : state;

/** Whether a postponement may end early: by conditions, or so that its key does not expire. */
export function mayReturnEarly(
  queue: NaiveQueue,
  { isPostponed, key, ruleId }: NaiveMessage,
): boolean {
  if (!isPostponed) {
    return false;
  }
  const { id, givesSlots, hasConditions } = queue.rules![ruleId!]!;
  const blocksKey = queue.isOrdered && key !== '';
  // A timed rule without an id may end before it has dated the messages that it took over.
  return blocksKey || (!givesSlots && (hasConditions || id === 0));
}
