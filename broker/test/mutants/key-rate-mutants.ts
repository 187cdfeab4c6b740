import type { Mutant } from './mutant.ts';

export const keyRateMutants: readonly Mutant[] = [
  {
    name: 'rate per key: a batch of one key counts as one delivery',
    find: 'window.add(windows.rate, length, at);',
    replace: 'window.add(windows.rate, Math.min(1, length), at);',
    killer: { test: 'key-rate-limits.test' },
  },
  {
    name: 'rate per key: a key that opens wakes no consumer',
    find: 'this.#waiting.add(group.id, windows.nextOpening + this.#shiftMs);',
    replace: '',
    killer: { test: 'key-rate-limits.test' },
  },
  {
    name: 'rate per key: a pick steps over the exhausted keys',
    find: 'if (this.#suspended.count === 0) {',
    replace: 'if (this.#suspended.count >= 0) {',
    killer: { test: 'key-rate-limits.test' },
  },
  {
    name: 'rate per key: a new leader ignores the windows that it was handed',
    find: 'this.leader.rateLimits.keys.restore(group, this.leader.now);',
    replace: '',
    killer: { test: 'key-rate-handover.test' },
  },
];
