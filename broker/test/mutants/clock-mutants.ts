import type { Mutant } from './mutant.ts';

/** Bugs that show when the clock of a machine is wrong, or is set. */
export const clockMutants: readonly Mutant[] = [
  {
    name: 'clocks: a member trusts its clock at its start',
    find: 'this.#isConfirmed = !isMember;',
    replace: 'this.#isConfirmed = true;',
    killer: { test: 'time/node-clock.test' },
  },
  {
    name: 'clocks: half of the nodes count as most',
    find: 'count * 2 > all;',
    replace: 'count * 2 >= all;',
    killer: { test: 'time/node-clock.test' },
  },
  {
    name: "clocks: one old heartbeat moves a node's time",
    find: 'if (peer.heardAt - since < steadyOfferMs * timerFactor) { return; }',
    replace: '',
    killer: { test: 'time/node-clock.test' },
  },
  {
    name: 'clocks: a member that sees no peer follows its machine',
    find: 'if (this.#peers.length === 0 && !this.#decidesAlone) { return undefined; }',
    replace: '',
    killer: { test: 'time/node-clock.test' },
  },
  {
    name: "clocks: a node takes its rival's time",
    find: 'isContradicted || this.#isDisputed ? undefined',
    replace: 'isContradicted ? undefined',
    killer: { test: 'time/node-clock.test' },
  },
  {
    name: 'clocks: messages expire by a time that is in doubt',
    find: 'get earliest(): number { return Math.max(0, this.now - this.doubtMs);',
    replace: 'get earliest(): number { return this.now;',
    killer: { test: 'unconfirmed-clock.test' },
  },
  {
    name: "clocks: a leader's timers ignore that the clock was set",
    find: 'part.clockSet(byMs);',
    replace: 'part.clockSet(0);',
    killer: { test: 'partition/clock-set.test' },
  },
];
