import { limits } from '../../../../proto/limits.ts';
import type { OneQueueLeader } from '../../partition/test/one-queue-leader.ts';

/** An ack with a result of this size. */
export const ackWith = (bytes: number) =>
  ({ kind: 'ack', result: { contentType: '', payload: new Uint8Array(bytes) } }) as const;

/** Sends jobs to a queue, and acks each in an entry of its own. Returns their offsets. */
export function finishJobs(leader: OneQueueLeader, count: number, bytes = 1, group = 1): number[] {
  return Array.from({ length: count }, () => {
    const messages = [{ message: { stream: group, payload: new Uint8Array(1) }, sequence: 0 }];
    leader.ask({ type: 'publish', messages, producer: undefined });

    const wanted = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c', user: 'u' };
    leader.ask({ type: 'receive', group, ...wanted });
    const { lease } = leader.leased.at(-1)!;
    const items = [{ claim: lease, action: ackWith(bytes) }];
    leader.ask({ type: 'settle', group, items, by: 'u' });
    return lease.offset;
  });
}

/** Lets time pass, and then asks for due results as a node with a history of an hour does. */
export function passHistory(leader: OneQueueLeader, ms: number): void {
  leader.pass(ms);
  leader.input({ type: 'expireResults', historyMs: 3_600_000 });
}

/** Runs a test with lower limits. */
export function withLimits(lower: Partial<Record<keyof typeof limits, number>>, run: () => void) {
  const before = { ...limits };
  Object.assign(limits, lower);
  try {
    run();
  } finally {
    Object.assign(limits, before);
  }
}
