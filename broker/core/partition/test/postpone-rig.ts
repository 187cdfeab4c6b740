// Shortcuts for the tests of postponing: a flood, other messages and workers.
import type { IPostponeRule } from '../../../../proto/log/protobuf-types.ts';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import { postponedCount, readyCount } from '../../postpone/postponed-state-lookups.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import { OneQueueLeader } from './one-queue-leader.ts';

export const minute = 60_000;
export const hour = 60 * minute;
export const flood = { user: 'flood' };
export const other = { user: 'other' };
export const ack = { kind: 'ack' } as const;

export const times = <T>(count: number, one: T): T[] => Array.from({ length: count }, () => one);
export const sendersOf = (grants: readonly LeaseGrant[]) =>
  grants.map(({ message }) => message.publishedBy);
export const queueWith = (options: ConstructorParameters<typeof OneQueueLeader>[0] = {}) =>
  new OneQueueLeader({ leaseMs: hour, ...options });

export function postpone(leader: OneQueueLeader, rule: Partial<InputOf<'postpone'>>) {
  const plain = { search: 'sender:flood', rate: '', partitions: 1, forMs: hour, by: 'ana' };
  return leader.ask({ ...plain, ...rule, type: 'postpone', group: 1 });
}

/** The fields that each feature level has added to a rule. */
const fieldsOfLevel = { 8: {}, 9: { isCorrected: true }, 10: { isCorrected: true, id: 1 } };

/** Stores a rule as a leader at an earlier feature level wrote it, and starts a new leader. */
export function storeOldRule(
  leader: OneQueueLeader,
  level: keyof typeof fieldsOfLevel,
  { forMs = hour, ...rule }: IPostponeRule & { readonly forMs?: number } = {},
): void {
  const plain = { group: 1, search: 'sender:flood', partitions: 1, by: 'ana' };
  const until = leader.now + forMs;
  leader.restartAfter({ postponeRule: { ...plain, ...fieldsOfLevel[level], ...rule, until } });
}

export function counts({ group, partition }: OneQueueLeader) {
  const leases = partition.dispatcher(1)?.leases;
  return { ready: readyCount(group, leases), postponed: postponedCount(group, leases) };
}

/** Receives and acks one message at a time, until there is none. Returns them. */
export function drain(leader: OneQueueLeader, max = Number.POSITIVE_INFINITY): LeaseGrant[] {
  const all: LeaseGrant[] = [];
  while (all.length < max) {
    const grants = leader.receive(1);
    if (grants.length === 0) {
      break;
    }
    leader.settle(grants, ack);
    all.push(...grants);
  }
  return all;
}

/**
 * Lets workers with long polls run jobs of `runMs` for `forMs`. Returns when each job began.
 * `onStep` gets the time since the start, every 50 ms.
 */
export function runWorkers(
  leader: OneQueueLeader,
  { slots = 1, runMs = 250, forMs = minute },
  onStep = (_ms: number) => {},
) {
  const begun: { at: number; sender: string }[] = [];
  const start = leader.now;
  let running: LeaseGrant[] = [];
  let polls = 0;
  const received = (reply: (typeof leader.responses)[number]) => {
    polls -= 1;
    for (const grant of reply?.type === 'received' ? reply.grants : []) {
      running.push(grant);
      begun.push({ at: leader.now - start, sender: grant.message.publishedBy! });
    }
  };

  const poll = { max: 1, waitMs: 20_000, leaseMs: undefined, consumer: 'c', user: 'u' };
  while (leader.now < start + forMs) {
    onStep(leader.now - start);
    const done = running.filter(({ lease }) => lease.grantedAt! + runMs <= leader.now);
    running = running.filter((grant) => !done.includes(grant));
    if (done.length > 0) {
      leader.settle(done, ack);
    }
    while (polls + running.length < slots) {
      polls += 1;
      leader.request({ type: 'receive', group: 1, ...poll }, received);
    }
    leader.pass(50);
  }
  return begun;
}
