// A hundred workers start at once on a small node, each with a subscription to one topic. Then the
// node crashes, and they all come back.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { loadSdk } from '../rivals/chasqui.ts';
import type { Contender } from '../steady/contenders.ts';
import { throttleAll } from './throttle.ts';

export interface CrowdStats {
  /** The time from the workers' start until a message had reached them all. */
  readonly startSeconds: number | undefined;
  /** The time from the end of the node's restart until a message had reached all workers. */
  readonly restartSeconds: number | undefined;
  /** The workers that ended with an error. */
  readonly endedWorkers: number;
}

const topic = 'news';
const workerCount = 100;
const clientCount = 20;
const publishEveryMs = 2_000;
export const reachSecondsMax = 120;

/** Runs the workload. Undefined for a broker other than Chasqui. */
export async function crowd(broker: Contender, share: number): Promise<CrowdStats | undefined> {
  if (broker.address.client !== 'chasqui') {
    return undefined;
  }

  await using stack = new AsyncDisposableStack();
  const { nodes, token, checkout } = broker.address;
  const sdk = checkout === undefined ? { connect } : await loadSdk(checkout);
  const open = async () => stack.use(await sdk.connect({ nodes, token }));
  const publisher = await open();
  const clients = await Promise.all(Array.from({ length: clientCount }, open));
  const names = await createSubscriptions(publisher);

  const reach = new Reach(publisher);
  let endedWorkers = 0;
  stack.use(throttleAll(broker.processes, share));
  for (const [index, name] of names.entries()) {
    const subscription = clients[index % clientCount]!.subscription<number>(name);
    const working = subscription.work((message) => reach.record(message.json(), name), {
      onError: () => {},
    });
    working.catch(() => endedWorkers++);
  }
  const startSeconds = await reach.time();

  await broker.crashAndRestart();
  stack.use(throttleAll(broker.processes, share));
  const restartSeconds = await reach.time();
  return { startSeconds, restartSeconds, endedWorkers };
}

async function createSubscriptions(client: Chasqui): Promise<string[]> {
  await client.topics.create({ name: topic });
  const names = Array.from({ length: workerCount }, (_, index) => `reader${index}`);
  for (const name of names) {
    await client.subscriptions.put(name, { filter: topic });
  }
  return names;
}

/** The workers that each message has reached. A message's payload is the time of its publish. */
class Reach {
  readonly #publisher: Chasqui;
  readonly #workers = new Map<number, Set<string>>();
  #reachedAllAt: number | undefined;

  constructor(publisher: Chasqui) {
    this.#publisher = publisher;
  }

  record(message: number, worker: string): void {
    if (this.#workers.get(message)?.add(worker).size === workerCount) {
      this.#reachedAllAt ??= performance.now();
    }
  }

  /** Publishes until a new message has reached all workers. Undefined if none does. */
  async time(): Promise<number | undefined> {
    const begun = performance.now();
    this.#workers.clear();
    this.#reachedAllAt = undefined;

    while (performance.now() - begun < reachSecondsMax * 1_000) {
      const payload = performance.now();
      this.#workers.set(payload, new Set());
      const publishing = this.#publisher.topic(topic).publish('', { payload });
      publishing.catch(() => {});

      await sleep(publishEveryMs);
      if (this.#reachedAllAt !== undefined) {
        return (this.#reachedAllAt - begun) / 1_000;
      }
    }
    return undefined;
  }
}
