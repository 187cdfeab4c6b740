import type { Delivery, SettleRequest } from '../../router/messages/message-types.ts';
import type { RuntimeRig } from './with-runtime.ts';

const ann = { user: 'ann', admin: false };
const forever = new AbortController().signal;
const nothing: SettleRequest = { ack: [], nack: [], reject: [], extend: [], release: [] };
/** Settings under which the early log is pruned. */
export const maintenance = {
  checkpointEntries: 10,
  checkpointMs: 0,
  history: { bytes: 500, ms: 3_600_000 },
};
const queues = ['a', 'b', 'c', 'd'];

async function send({ router }: RuntimeRig, queue: string, text: string): Promise<void> {
  const payload = Buffer.from(text);
  const message = {
    queue,
    payload,
    contentType: '',
    headers: [],
    key: '',
    dueAt: 0,
    sequence: undefined,
  };
  await router.send(ann, [message], {});
}

function receive({ router }: RuntimeRig, queue: string, max: number): Promise<readonly Delivery[]> {
  return router.queues.receive(
    ann,
    queue,
    { max, waitMs: 0, leaseMs: 600_000, consumer: 'c' },
    forever,
  );
}

/**
 * A backlog whose early history is pruned: acked, waiting, returned and dead messages lie side by
 * side.
 */
export async function makeHistory(rig: RuntimeRig): Promise<void> {
  for (const queue of queues) {
    await rig.router.createQueue(ann, queue, {});
  }
  for (let i = 0; i < 80; i++) {
    for (const queue of queues) {
      await send(rig, queue, `${queue}${i}`);
    }
    const [ack, other] = await receive(rig, queues[i % 4]!, 2);
    const settled = { ...nothing, ack: ack ? [ack.lease] : [] };
    const nack = other ? [{ lease: other.lease, delayMs: 0, error: '' }] : [];
    const reject = other ? [{ lease: other.lease, reason: `why ${i}` }] : [];
    await rig.router.queues.settle(
      ann,
      queues[i % 4]!,
      i % 3 === 0 ? { ...settled, reject } : { ...settled, nack },
    );
    rig.clock.tick(50);
  }
}

async function drain(rig: RuntimeRig, queue: string): Promise<string[]> {
  const texts: string[] = [];
  for (
    let got = await receive(rig, queue, 100);
    got.length > 0;
    got = await receive(rig, queue, 100)
  ) {
    texts.push(...got.map(({ payload, attempt }) => `${Buffer.from(payload)}#${attempt}`));
  }
  return texts.sort();
}

/** Returns the counts, dead letters and ready messages of each queue. Leases all ready messages. */
export const contents = (rig: RuntimeRig) =>
  Promise.all(
    queues.map(async (queue) => {
      const dead = await rig.router.queues.browse(ann, queue, { state: 'dead', limit: 500 });
      const { counts } = await rig.router.getQueue(ann, queue);
      return {
        dead: dead.items.map(({ id, error }) => [id, error]),
        counts,
        ready: await drain(rig, queue),
      };
    }),
  );
