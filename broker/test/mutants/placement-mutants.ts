import type { Mutant } from './mutant.ts';

/** Bugs in the controller's elections, and in its choice and order of moves. */
export const placementMutants: readonly Mutant[] = [
  {
    name: 'election backoff: planned leader changes count',
    find: 'const suspicions = earlierSuspicions(view, partition);',
    replace: `const { at = -Infinity, inARow = 0 } = view.leadership.get(partition) ?? {};
      const suspicions = Array.from({ length: inARow + 1 }, () => ({ at }));`,
    killer: { test: 'replication/scenarios.test' },
  },
  {
    name: 'election backoff: a suspected leader is always replaced at once',
    find: 'this.#known.suspicions.set(partition, isInARow ? [...earlier, suspicion] : [suspicion]);',
    replace: 'void [isInARow, suspicion];',
    killer: { test: 'replication/scenarios.test' },
  },
  {
    name: 'election backoff: crashes count',
    find: '&& !isGone(record, view.nodes)',
    replace: '&& (!isGone(record, view.nodes) || leaderEpoch > 0)',
    killer: { test: 'controller/suspected-nodes.test' },
  },
  {
    name: 'placement: a move waits for a dead node that is drained',
    find: 'if (view.drainingSince.has(node)) { return 0; }',
    replace: '',
    killer: { test: 'scenarios/dead-target.test' },
  },
  {
    name: 'placement: a repair waits for moves that only balance',
    find: '(other) => other >= priority',
    replace: '() => true',
    killer: { test: 'controller/move-limiter.test' },
  },
  {
    name: 'placement: growth moves consecutive partitions',
    find: '-loads.gain(partition, from, to)',
    replace: 'partition',
    killer: { test: 'controller/node-loads.test' },
  },
  {
    name: 'placement: an upgrade changes preferred leaders',
    find: 'const maySpread = haveMovesJustEnded(view, now);',
    replace: 'const maySpread = true;',
    killer: { test: 'compat/old-controller.test' },
  },
  {
    name: 'placement: a move removes the leader before it has responded to its requests',
    find: 'const proposal = isDraining ? end :',
    replace: 'const proposal = true ? end :',
    killer: { test: 'scenarios/moved-leader.gate' },
  },
  {
    name: 'placement: open moves take no space',
    find: 'this.#reserve(partition, node); }',
    file: 'node-disk-space',
    replace: '}',
    killer: { test: 'controller/node-disk-space.test' },
  },
  {
    name: 'placement: a move removes a member and keeps a paused replica',
    find: 'staying.length === inSync.length ? paused.length : 0',
    replace: 'paused.length',
    killer: { test: 'controller/elect-leader.test' },
  },
];
