import type { Mutant } from './mutant.ts';

const scenarios = { test: 'scenarios/catch-up.gate.test' };
const rules = { test: 'replica/catch-up-tracker.test' };

/** Bugs in how a leader treats a follower that catches up. */
export const catchUpMutants: readonly Mutant[] = [
  {
    name: 'catch-up: the leader trims the entries that a follower needs',
    find: 'return due.offset <= neededFrom ? due : log.span.lastPointUpTo(neededFrom);',
    replace: 'return due;',
    killer: scenarios,
  },
  {
    name: 'catch-up: the leader keeps entries although its disk is low',
    find: 'this.isLowOnSpace || this.#keeper.hasLowMember(',
    replace: 'this.#keeper.hasLowMember(',
    killer: scenarios,
  },
  {
    name: "catch-up: the leader keeps entries although a member's disk is low",
    find: 'isLowOnSpace(vitals?.get(node)?.freeBytes)',
    replace: 'false',
    killer: scenarios,
  },
  {
    name: 'catch-up: the leader keeps entries for a follower that does not gain',
    find: 'return now < this.#keptUntil ? this.#position : undefined;',
    replace: 'return this.#position;',
    killer: rules,
  },
  {
    name: 'catch-up: commits run ahead of a follower that is about to join',
    find: 'this.#awaited = [...this.#neededSlow, ...close];',
    replace: 'this.#awaited = this.#neededSlow;',
    killer: rules,
  },
  {
    name: 'catch-up: a snapshot goes on after its partition may be pruned again',
    find: 'if (!pin.isHeld()) {',
    replace: 'if (false) {',
    killer: { test: 'store/snapshot.test' },
  },
];
