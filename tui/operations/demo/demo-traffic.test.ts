import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { Reject, type WorkOptions } from '../../client/receive/worker.ts';
import { withClock } from '../../client/test/with-clock.ts';
import { after } from '../../client/transport/timers.ts';
import { runTraffic } from './demo-traffic.ts';

interface Job {
  readonly key?: string;
  readonly payload: { readonly currency?: string };
}

interface Place {
  readonly consumer: string | undefined;
  readonly handler: (message: object) => Promise<void>;
}

/** A queue without a node. It counts its messages, and delivers a failed one again later. */
class CountingQueue {
  handled = 0;
  mostWaiting = 0;
  /** The failed attempts, with their times in seconds since the start. */
  readonly failures: (Job & Place & { second: number; error: string })[] = [];
  readonly #startedAt: number;
  readonly #waiting: Job[] = [];
  readonly #freePlaces: Place[] = [];

  /** `startedAt` is the start of the traffic. A queue is created a few steps of the clock later. */
  constructor(startedAt: number) {
    this.#startedAt = startedAt;
  }

  async send(job: Job): Promise<void> {
    this.mostWaiting = Math.max(this.mostWaiting, this.#waiting.push(job));
    this.#deliver();
  }

  work(handler: Place['handler'], { concurrency = 1, consumer, signal }: WorkOptions): Promise<unknown> {
    this.#freePlaces.push(...Array.from({ length: concurrency }, () => ({ consumer, handler })));
    return new Promise((resolve) => signal!.addEventListener('abort', resolve));
  }

  #deliver(): void {
    if (this.#freePlaces.length === 0 || this.#waiting.length === 0) return;
    const place = this.#freePlaces.shift()!;
    const job = this.#waiting.shift()!;
    void place
      .handler({ key: job.key, json: () => job.payload })
      .catch((error) => {
        this.failures.push({ ...job, ...place, second: (Date.now() - this.#startedAt) / 1_000, error: error.message });
        if (!(error instanceof Reject)) after(40_000, () => this.send(job));
      })
      .then(() => {
        this.handled += 1;
        this.#freePlaces.push(place);
        this.#deliver();
      });
  }
}

test('demo consumers keep up with demo producers, and each fault has its own time, key, value or worker', () =>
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
    const invalid = queues.get('demo.orders')!.failures.filter(({ error }) => error === 'amount is not valid');
    assert.equal(new Set(invalid.map(({ payload }) => payload.currency)), new Set(['JPY']));
    assert.equal(new Set(queues.get('demo.mail')!.failures.map(({ consumer }) => consumer)), new Set(['mailer-3']));
    for (const [name, { handled, mostWaiting }] of queues) {
      const perSecond = handled / seconds;
      assert.ok(perSecond > 1, `${name}: ${handled} messages were handled`);
      assert.ok(mostWaiting < 5 * perSecond, `${name}: ${mostWaiting} messages waited, more than five seconds of work`);
    }
    await traffic;
    // The last jobs must fail while time is still virtual, or their retries would keep the process alive.
    await pass(5);
  }));

test.run();
