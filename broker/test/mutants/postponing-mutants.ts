import type { Mutant } from './mutant.ts';

/** Bugs in postponing and deleting messages, and in the lock that both take. */
export const postponingMutants: readonly Mutant[] = [
  {
    name: 'postponing: a match gets through before the sweep has come',
    find: 'this.#postpone(running, matches, { expiring: 0, overLimit: 0 });',
    replace: '',
    killer: { test: 'postpone/postponer.test' },
  },
  {
    name: 'postponing: all matches get the same slot',
    find: 'this.#nextSlotAt = slotAt + this.#intervalMs;',
    replace: '',
    killer: { test: 'postpone/postponer.test' },
  },
  {
    name: 'postponing: a match waits until it has expired',
    find: 'Math.min(halfwayToExpiry(deadline, now), end)',
    replace: 'end',
    killer: { test: 'rule-delivery-limiter.gate' },
  },
  {
    name: 'postponing: a flood is released too late for the speed of the workers',
    find: 'timeFor(rest) * safetyFactor >= lifeMs',
    replace: 'timeFor(1) * safetyFactor >= lifeMs',
    killer: { test: 'rule-delivery-limiter.gate' },
  },
  {
    name: 'postponing: the rate counts no delivery',
    find: 'this.window.add(this.#rate, matches, now);',
    replace: '',
    killer: { test: 'rule-delivery-limiter.gate' },
  },
  {
    name: 'postponing: a timed rule frees its jobs by an estimate',
    find: 'for (const { id } of group.rules.filter(hasConditions))',
    replace: 'for (const { id } of group.rules)',
    killer: { test: 'rule-change-writer.test' },
  },
  {
    name: 'postponing: a rule takes over the jobs that it does not match',
    find: 'dueAt !== undefined && takesAll',
    replace: 'dueAt !== undefined',
    killer: { test: 'rule-change-writer.test' },
  },
  {
    name: 'postponing: the release rate ignores the rate of the queue',
    find: 'keyMs, byRate(count))',
    replace: 'keyMs, 0)',
    killer: { test: 'rule-twin.gate' },
  },
  {
    name: 'postponing: the release rate ignores the keys',
    find: 'longestKeyMs(leader, group, expiring, runMs);',
    replace: '0;',
    killer: { test: 'rule-twin.gate' },
  },
  {
    name: 'postponing: the release rate ignores how seldom a program asks',
    find: 'runMs / slots, throughput.askMs',
    replace: 'runMs / slots, 0',
    killer: { test: 'rule-twin.gate' },
  },
  {
    name: 'postponing: the keys of the matches take no turns',
    find: 'index?.order.laneOfRule(match.conditions.rule.id).delivered(match);',
    replace: '',
    killer: { test: 'rule-delivery-limiter.gate' },
  },
  {
    name: 'postponing: a receive ends before its first read',
    find: 'isReading && readAt < deadline',
    replace: 'false',
    killer: { test: 'rule-delivery-limiter.gate' },
  },
  {
    name: 'postponing: the matches starve after the time of their rule',
    find: 'Math.floor(this.#overtakes / othersPerMatch)',
    replace: '0',
    killer: { test: 'rule-delivery-limiter.gate' },
  },
  {
    name: 'postponing: a rule ends while it has messages without a date',
    find: 'if (this.#mayEnd(group) && !this.#leader.locks.isFrozen(group.id))',
    replace: 'if (!this.#leader.locks.isFrozen(group.id))',
    killer: { test: 'rule-delivery-limiter.gate' },
  },
  {
    name: 'postponing: the messages behind a match expire',
    find: 'this.#keysOf(group).earliestFrom(offset, now),',
    replace: 'Number.POSITIVE_INFINITY,',
    killer: { test: 'postpone/postponer.test' },
  },
  {
    name: 'postponing: a rule fills the limit of scheduled messages',
    find: 'if (needsCapacity && capacity < 1)',
    replace: 'if (needsCapacity && capacity < -1e9)',
    killer: { test: 'postpone/postponer.test' },
  },
  {
    name: 'deleting: a leased match is deleted',
    find: 'isInState(group, state, offset) && !leases.has(offset)',
    replace: 'isInState(group, state, offset)',
    killer: { test: 'postpone/postponer.test' },
  },
  {
    name: 'deleting: a match in another state is deleted',
    find: 'isInState(group, state, offset) && !leases.has(offset)',
    replace: 'group.isRetained(offset) && !leases.has(offset)',
    killer: { test: 'postpone/postponer.test' },
  },
  {
    name: 'deleting: a match is deleted while an uncommitted entry changes it',
    find: 'if (input.messages.some(({ offset }) => ending.has(offset)))',
    replace: 'if (input.messages.length < 0)',
    killer: { test: 'postpone/postponer.test' },
  },
  {
    name: 'deleting: a purge leaves the leases valid',
    find: "this.leader.endLeasesWith(dispatcher.leases.values(), 'purge', offset);",
    replace: '',
    killer: { test: 'partition-leader-model.gate' },
  },
  {
    name: 'locks: an operation runs on a locked group',
    find: 'return this.#held.has(group);',
    replace: 'return this.#held.has(-group);',
    killer: { test: 'partition-leader-model.gate' },
  },
  {
    name: 'locks: a hand-over does not stop deliveries',
    find: 'return this.isLocked(group) || this.#isHandingOver;',
    replace: 'return this.isLocked(group);',
    killer: { test: 'lease-handover.test' },
  },
];
