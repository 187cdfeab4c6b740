// Ten incidents at once, with real senders and workers. A key of home can repair each of them.
import { once } from 'node:events';
import { setTimeout as workFor } from 'node:timers/promises';
import type { Scene } from '../../../broker/test/incidents/scene.ts';
import { slowly, waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { type ReceivedMessage, Reject } from '../../client/client.ts';

const hourMs = 3_600_000;
const beatMs = 500;
const usualRunMs = 400;
const slowRunMs = 20_000;
const lateAfterMs = 5_000;

const fieldsOf = (message: ReceivedMessage) => message.json() as Record<string, unknown>;
const jobs = (count: number, payloadOf: (n: number) => unknown = (n) => ({ n })) =>
  Array.from({ length: count }, (_, n) => ({ payload: payloadOf(n) }));

export class FailureScenario implements AsyncDisposable {
  /** Whether the workers' bugs are fixed, so that a retry succeeds. */
  areBugsFixed = false;
  readonly #scene: Scene;
  readonly #senders: Promise<void>[] = [];
  #isSending = true;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  async stage(): Promise<void> {
    await this.#overflow();
    await this.#hang();
    await this.#pause();
    await this.#blockKey();
    await this.#fail();
    await Promise.all([this.#flood(), this.#slowDown()]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isSending = false;
    await Promise.all(this.#senders);
  }

  #keepSending(send: (beat: number) => Promise<unknown>): void {
    const run = async () => {
      for (let beat = 0; this.#isSending; beat++) {
        await Promise.all([send(beat), workFor(beatMs)]);
      }
    };
    this.#senders.push(run());
  }

  /** Messages expire in one queue, are refused in another, and are dropped in a third. */
  async #overflow(): Promise<void> {
    const { client } = this.#scene;
    const anyWait = { lateAfterMs: 0 };
    await client.queues.create({ ...anyWait, name: 'quotes', ttlMs: 5_000 });
    await client.queues.create({ ...anyWait, name: 'uploads', maxLength: 5 });
    await client.queues.create({
      ...anyWait,
      name: 'latest',
      maxLength: 3,
      overflow: 'drop-oldest',
    });

    await client.queue('uploads').send(jobs(5));
    this.#keepSending(() => client.queue('quotes').send(jobs(1)));
    this.#keepSending(() => client.queue('latest').send(jobs(1)));
  }

  async #hang(): Promise<void> {
    const scene = this.#scene;
    const name = 'confirmations';
    await scene.client.queues.create({ name, leaseMs: limits.leaseMsMin });
    await scene.client.queue(name).send(jobs(1));

    const hangs = Promise.withResolvers<void>();
    const hang = () => {
      hangs.resolve();
      return once(scene.signal, 'abort');
    };
    scene.work(name, hang, { consumer: 'rock-1', leaseMs: 600_000 });
    await hangs.promise;

    scene.work(name, () => workFor(10), { consumer: 'rock-2', leaseMs: 600_000 });
    this.#keepSending(() => scene.client.queue(name).send(jobs(1)));
  }

  async #pause(): Promise<void> {
    const { client } = this.#scene;
    await client.queues.create({ name: 'invoices', lateAfterMs });
    await client.queues.pause('invoices');
    await client.queue('invoices').send(jobs(40));
    this.#scene.work('invoices');
  }

  async #blockKey(): Promise<void> {
    const { client } = this.#scene;
    await client.queues.create({
      name: 'steps',
      ordered: 'key',
      lateAfterMs,
      retryDelayMs: hourMs,
    });
    await client.queue('steps').send(jobs(30).map((step) => ({ ...step, key: 'order-7' })));
    this.#scene.work('steps', (message) =>
      this.#failIf(fieldsOf(message).n === 20, new Error('no such article')),
    );
  }

  /** One currency fails in one queue, and one service in two others. */
  async #fail(): Promise<void> {
    const { client } = this.#scene;
    await client.queues.create({ name: 'payments' });
    await client.queue('payments').send(jobs(96, (n) => ({ currency: n % 3 ? 'EUR' : 'JPY' })));
    this.#scene.work('payments', (message) =>
      this.#failIf(fieldsOf(message).currency === 'JPY', new Reject('bad amount')),
    );

    for (const name of ['eu.mail', 'us.mail']) {
      await client.queues.create({ name, retryDelayMs: hourMs });
      await client.queue(name).send(jobs(30));
      this.#scene.work(name, () => this.#failIf(true, new Error('smtp 421 try later')));
    }
  }

  #failIf(isBad: boolean, error: Error): void {
    if (isBad && !this.areBugsFixed) {
      throw error;
    }
  }

  async #flood(): Promise<void> {
    const send = await this.#startWork('sync', (n) => ({ connection: `c-${n % 23}` }));
    await send(jobs(6_000, () => ({ connection: 'c-77' })));
  }

  async #slowDown(): Promise<void> {
    let slowShard = '';
    const runMs = (message: ReceivedMessage) =>
      fieldsOf(message).shard === slowShard ? slowRunMs : usualRunMs;
    await this.#startWork('export', (n) => ({ shard: `db-${n % 8}` }), runMs);
    slowShard = 'db-3';
  }

  /** Starts a queue's usual traffic. Resolves with its `send` once it has a past. */
  async #startWork(
    name: string,
    payloadOf: (n: number) => unknown,
    runMs = (_message: ReceivedMessage) => usualRunMs,
  ) {
    const { client, signal } = this.#scene;
    await client.queues.create({ name, lateAfterMs, leaseMs: 600_000 });
    const queue = client.queue(name);

    for (const worker of [1, 2, 3]) {
      const options = { consumer: `${name}-${worker}`, concurrency: 4 };
      this.#scene.work(name, (message) => workFor(runMs(message), undefined, { signal }), options);
    }
    this.#keepSending((beat) => queue.send(jobs(4, (n) => payloadOf(4 * beat + n))));

    const hasPast = async () => (await queue.info()).counts.acked >= 200;
    await waitUntil(`${name} has a past`, hasPast, slowly);
    return (messages: ReturnType<typeof jobs>) => queue.send(messages);
  }
}
