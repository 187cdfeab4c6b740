import type { Mutant } from './mutant.ts';

const killer = { test: 'router/topics/topic-dedup-window.test' };

/** Bugs in a topic's own dedup window. */
export const topicDedupMutants: readonly Mutant[] = [
  {
    name: 'topic window: plain ids end after five minutes',
    find: 'return until + this.#extension(stream);',
    replace: 'return until + 0 * this.#extension(stream);',
    killer,
  },
  {
    name: 'topic window: the sweep drops packed ids after five minutes',
    find: 'while (row && this.#endOf(row) <= at) {',
    replace: 'while (row && row[2]! <= at) {',
    killer,
  },
  {
    name: 'topic window: the default is stored, which older nodes drop',
    find: '? { ...options, dedupWindowMs: 0 }',
    replace: '? { ...options }',
    killer,
  },
  {
    name: 'topic window: why shows a private topic to everyone',
    find: 'if (topic === undefined || !isVisibleTo(state, actor)(topic)) {',
    replace: 'if (topic === undefined || !isVisibleTo(state, actor)) {',
    killer,
  },
];
