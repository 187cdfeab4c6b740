import type { Mutant } from './mutant.ts';

const ofRules = { test: 'results/kept-results.test' };

/** Bugs in the results and ids that a queue keeps beyond the history. */
export const resultMutants: readonly Mutant[] = [
  {
    name: 'results: pruning deletes the ack of a kept result',
    find: 'this.garbage.isReason(offset) || this.results.holdsAck(offset)',
    replace: 'this.garbage.isReason(offset)',
    killer: { test: 'simulation/kept-results.gate.test' },
  },
  {
    name: 'results: the ack of an expired result stays in the store',
    find: 'this.#garbage.messageEnded(ackOffset);',
    replace: '',
    killer: { test: 'store/kept-results.test' },
  },
  {
    name: "results: a queue's own time is ignored",
    find: 'state.groups.get(id)?.definition.keepResultsMs ?? this.#historyMs',
    replace: 'this.#historyMs',
    killer: ofRules,
  },
  {
    name: 'results: a full partition cuts the queue with the fewest',
    find: '(b[measure] > a[measure] ? b : a)',
    replace: '(a[measure] === 0 || (b[measure] > 0 && b[measure] < a[measure]) ? b : a)',
    killer: ofRules,
  },
];
