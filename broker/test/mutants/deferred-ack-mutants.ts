import type { Mutant } from './mutant.ts';

const killer = { test: 'worker/deferred-acks.gate' };

export const deferredAckMutants: readonly Mutant[] = [
  {
    name: "deferred acks: a worker's ack gets a sync of its own",
    find: "const mayWait = head.mayWait === 'true';",
    replace: 'const mayWait = false;',
    killer,
  },
  {
    name: 'deferred acks: a worker waits at its limit of open requests',
    find: 'open % requestsPerCommit === 0 ||',
    replace: '',
    killer,
  },
  {
    name: "deferred acks: a handler's own ack waits behind them",
    find: 'if (open > deferrable &&',
    replace: 'if (open > 0 &&',
    killer,
  },
  {
    name: 'deferred acks: a sender who waits for the end of a job waits for them',
    find: 'const mayWait = waitMs > 0 && this.#suspensions === 0;',
    replace: 'const mayWait = waitMs > 0;',
    killer,
  },
];
