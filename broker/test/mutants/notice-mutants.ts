import type { Mutant } from './mutant.ts';

const killer = { test: 'scenarios/notices.gate.test' };

/** Bugs in how a node learns where a subscription has a backlog. */
export const noticeMutants: readonly Mutant[] = [
  {
    name: 'notices: a watch goes on after a lost response',
    find: 'follows = 0; // Notices may be lost',
    replace: 'follows = serial; // Notices may be lost',
    killer,
  },
  {
    name: 'notices: a late response erases a newer notice',
    find: 'known.count = backlog;',
    replace: 'this.#backlogs.set(partition, { count: backlog });',
    killer,
  },
  {
    name: 'notices: only the node whose turn it is learns of a backlog',
    find: 'others.length > 0 ? this.#node.after(headStartMs',
    replace: 'others.length < 0 ? this.#node.after(headStartMs',
    killer,
  },
  {
    name: 'notices: a new leader announces no backlog from before its term',
    find: 'for (const [watcher, watched] of watchers) {',
    replace: 'for (const [watcher, watched] of hasNewTerm ? [] : watchers) {',
    killer,
  },
];
