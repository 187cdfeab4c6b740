import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { Reject, type WorkOptions } from '../../client/receive/worker.ts';
import { withClock } from '../../client/test/with-clock.ts';
import { after } from '../../client/transport/timers.ts';
import { runTraffic } from './demo-traffic.ts';

/** A queue without a node. It counts its messages, and delivers a failed one again later. */
class CountingQueue {
  handled = 0;
  waiting = 0;
  mostWaiting = 0;
  #freeWorkers = 0;
  /** The times of failed attempts, in seconds since the start, and their keys. */
  readonly failures: { second: number; key: string | undefined }[] = [];
  readonly #startedAt: number;
  readonly #keys: (string | undefined)[] = [];
  #handler = async (_: { key?: string | undefined }) => {};

  /** `startedAt` is the start of the traffic. A queue is created a few steps of the clock later. */
  constructor(startedAt: number) {
    this.#startedAt = startedAt;
  }

  async send({ key }: { key?: string | undefined }): Promise<void> {
    this.#keys.push(key);
    this.waiting += 1;
    this.mostWaiting = Math.max(this.mostWaiting, this.waiting);
    this.#deliver();
  }

  work(handler: () => Promise<void>, { concurrency = 1, signal }: WorkOptions): Promise<unknown> {
    this.#handler = handler;
    this.#freeWorkers = concurrency;
    return new Promise((resolve) => signal!.addEventListener('abort', resolve));
  }

  #deliver(): void {
    if (this.#freeWorkers === 0 || this.waiting === 0) return;
    this.#freeWorkers -= 1;
    this.waiting -= 1;
    const key = this.#keys.shift();
    void this.#handler({ key })
      .catch((error) => {
        this.failures.push({ second: (Date.now() - this.#startedAt) / 1_000, key });
        if (!(error instanceof Reject)) after(40_000, () => this.send({ key }));
      })
      .then(() => {
        this.handled += 1;
        this.#freeWorkers += 1;
        this.#deliver();
      });
  }
}

test('demo consumers keep up with demo producers, and the incident begins and ends', () =>
  withClock(async (pass) => {
    const startedAt = Date.now();
    const queues = new Map<string, CountingQueue>();
    const client = {
      queue: (name: string) => queues.get(name) ?? queues.set(name, new CountingQueue(startedAt)).get(name),
      topic: () => ({ publish: async () => {} }),
      subscription: () => new CountingQueue(startedAt),
    };
    const stop = new AbortController();
    const traffic = runTraffic(client as unknown as Chasqui, stop.signal);
    const seconds = 180;
    await pass(seconds * 1_000);
    stop.abort();
    assert.is(queues.size, 5);
    const phases = queues.get('demo.payments')!.failures.map(({ second }) => Math.floor(second % 90));
    assert.equal([Math.min(...phases), Math.max(...phases)], [15, 34]);
    assert.equal(new Set(queues.get('demo.accounts')!.failures.map(({ key }) => key)), new Set(['acct-2']));
    for (const [name, { handled, mostWaiting }] of queues) {
      const perSecond = handled / seconds;
      assert.ok(perSecond > 1, `${name}: ${handled} messages were handled`);
      assert.ok(mostWaiting < 5 * perSecond, `${name}: ${mostWaiting} messages waited, more than five seconds of work`);
    }
    await traffic;
  }));

test.run();
