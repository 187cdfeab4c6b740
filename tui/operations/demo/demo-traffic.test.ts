// The scenario in virtual time. The tutorial's test follows it on a real node, and checks what the
// node finds.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Chasqui, ChasquiError } from '../../client/client.ts';
import { withClock } from '../../client/test/with-clock.ts';
import { callAfter } from '../../client/transport/timers.ts';
import type { WorkOptions } from '../../client/worker/worker.ts';
import type { DemoLine } from './demo-scenario.ts';
import { runDemoTraffic } from './demo-traffic.ts';

interface Job {
  readonly payload: { readonly currency?: string; readonly customer?: string };
}

interface WorkerSlot {
  readonly consumer: string | undefined;
  readonly handler: (message: object) => Promise<void>;
}

/** A queue without a node. It is in trouble while it has a backlog or dead letters. */
class CountingQueue {
  handled = 0;
  readonly failures: (Job & WorkerSlot)[] = [];
  #dead: Job[] = [];
  #waiting: Job[] = [];
  readonly #freeSlots: WorkerSlot[] = [];

  get trouble(): string | undefined {
    if (this.#dead.length > 0) {
      return 'dead_letters';
    }
    return this.#waiting.length > 40 ? 'falling_behind' : undefined;
  }

  async info() {
    return { counts: { acked: this.handled } };
  }

  async why() {
    return this.trouble
      ? [{ cause: this.trouble, severity: 'warning', facts: { lateAfterMs: 1 } }]
      : [{ cause: 'keeping_up', severity: 'fine', facts: {} }];
  }

  async send(jobs: Job | Job[]): Promise<void> {
    this.#waiting.push(...[jobs].flat());
    this.#deliver();
  }

  async postpone(search: string): Promise<void> {
    this.#waiting = this.#waiting.filter(
      ({ payload }) => `json.customer:${payload.customer}` !== search,
    );
  }

  redrive(): Promise<void> {
    return this.send(this.#dead.splice(0));
  }

  work(
    handler: WorkerSlot['handler'],
    { concurrency = 1, consumer, signal }: WorkOptions,
  ): Promise<unknown> {
    this.#freeSlots.push(...Array.from({ length: concurrency }, () => ({ consumer, handler })));
    return new Promise((resolve) => signal!.addEventListener('abort', resolve));
  }

  #deliver(): void {
    while (this.#freeSlots.length > 0 && this.#waiting.length > 0) {
      void this.#run(this.#freeSlots.shift()!, this.#waiting.shift()!);
    }
  }

  async #run(slot: WorkerSlot, job: Job): Promise<void> {
    await slot.handler({ text: () => JSON.stringify(job.payload) }).catch(() => {
      this.failures.push({ ...job, ...slot });
      this.#dead.push(job);
    });
    this.handled += 1;
    this.#freeSlots.push(slot);
    this.#deliver();
  }
}

type Queues = (name: string) => CountingQueue;

/**
 * Runs the demo for some virtual seconds. `onLine` is a user who takes a second to read each line.
 * Returns the lines, and each change of the list of queues in trouble.
 */
async function runDemo(seconds: number, onLine: (line: DemoLine, queue: Queues) => unknown) {
  const queues = new Map<string, CountingQueue>();
  const queue: Queues = (name) =>
    queues.get(name) ?? queues.set(name, new CountingQueue()).get(name)!;
  const client = {
    queue,
    topic: () => ({ publish: async () => {} }),
    subscription: () => new CountingQueue(),
  };
  const lines: DemoLine[] = [];
  const troubles: string[] = [];
  const onScenarioLine = (line: DemoLine): void => {
    lines.push(line);
    callAfter(1_000, () => void onLine(line, queue));
  };
  await withClock(async (pass) => {
    const stop = new AbortController();
    const traffic = runDemoTraffic(client as unknown as Chasqui, stop.signal, { onScenarioLine });
    for (let ms = 0; ms < 1_000 * seconds; ms += 250) {
      await pass(250);
      const names = [...queues].flatMap(([name, { trouble }]) => (trouble ? name : [])).join();
      if (names !== troubles.at(-1)) {
        troubles.push(names);
      }
    }
    stop.abort();
    await traffic;
  });
  return { queue, lines, troubles };
}

test('one thing goes wrong at a time, and the demo itself repairs what the user leaves alone', async () => {
  const { queue, lines, troubles } = await runDemo(150, ({ cure }, named) => {
    if (cure?.key === 'postpone') {
      return named('demo.thumbnails').postpone(/--search (\S+)/.exec(cure.command)![1]!);
    }
    return cure?.command === 'chasqui queue redrive demo.mail' && named('demo.mail').redrive();
  });
  assert.equal(troubles, ['', 'demo.thumbnails', '', 'demo.orders', '', 'demo.mail', '']);
  assert.equal(
    new Set(queue('demo.orders').failures.map(({ payload }) => payload.currency)),
    new Set(['JPY']),
  );
  assert.equal(
    new Set(queue('demo.mail').failures.map(({ consumer }) => consumer)),
    new Set(['mailer-3']),
  );
  assert.is(lines.filter(({ text }) => text.includes('waited long enough')).length, 1);
  assert.match(lines.at(-1)!.text, 'That was all.');
  for (const name of ['demo.payments', 'demo.accounts']) {
    assert.ok(queue(name).handled > 150, name);
  }
});

test('a chapter whose queue was deleted is left out, and the scenario goes on', async () => {
  const { troubles } = await runDemo(22, (_, queue) => {
    queue('demo.thumbnails').info = () => Promise.reject(new ChasquiError('queue_not_found'));
  });
  assert.equal(troubles, ['', 'demo.orders']);
});

test.run();
