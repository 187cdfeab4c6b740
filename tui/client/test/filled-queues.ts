import type { Chasqui } from '../chasqui.ts';
import type { QueueClient } from '../resources/queue-client.ts';

const leaseMs = 3_600_000;

/** Creates queues on which a lost lease makes a dead letter, each with `length` messages. */
export async function createFilledQueues(
  admin: Chasqui,
  count: number,
  length: number,
): Promise<QueueClient[]> {
  const fill = async (name: string) => {
    await admin.queues.create({ name, maxAttempts: 1, leaseMs });
    await admin.queue(name).send(Array.from({ length }, (_, payload) => ({ payload })));
    return admin.queue(name);
  };
  return Promise.all(Array.from({ length: count }, (_, at) => fill(`jobs-${at}`)));
}

export async function totals(queues: readonly QueueClient[]) {
  const all = await Promise.all(queues.map(async (queue) => (await queue.info()).counts));
  const sum = (name: 'leased' | 'dead' | 'acked') =>
    all.reduce((total, counts) => total + counts[name], 0);
  return { leased: sum('leased'), dead: sum('dead'), acked: sum('acked') };
}
