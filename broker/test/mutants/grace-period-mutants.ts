import type { Mutant } from './mutant.ts';

export const gracePeriodMutants: readonly Mutant[] = [
  {
    name: 'grace period: a new leader delivers at once after a crash',
    find: ' && !this.isInGrace(group)',
    replace: '',
    killer: { simulator: 'cluster' },
  },
  {
    name: 'grace period: a hand-over also counts for the crash after it',
    find: 'this.wasComplete = this.isComplete; this.isComplete = false;',
    replace: 'this.wasComplete = this.isComplete;',
    killer: { test: 'scenarios/cluster-scenarios.gate' },
  },
  {
    name: 'grace period: a receive is not held',
    find: 'return isKeptBack ? this.tickAt : undefined;',
    replace: 'return isKeptBack ? undefined : undefined;',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'grace period: a hand-over during it is complete',
    find: 'count === running && !this.#grace.isRunning',
    replace: 'count === running && Boolean(this.#grace)',
    killer: { test: 'lease-grace-period.test' },
  },
  {
    name: 'grace period: a hand-over that leaves leases out is complete',
    find: 'count === running &&',
    replace: 'count <= running &&',
    killer: { test: 'lease-grace-period.test' },
  },
  {
    name: 'grace period: delivery continues before a cancelled hand-over is withdrawn',
    find: ' && !this.isHandoverLogged',
    replace: '',
    killer: { test: 'lease-grace-period.test' },
  },
];
