// The opposite of an incident: a broker under load, about which nothing may complain.
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as assert from 'uvu/assert';
import { connect, type ReceivedMessage } from '../../../tui/client/client.ts';
import {
  type AskPrometheus,
  scrapeMs,
  scrapesUntilFiring,
  withPrometheus,
} from '../rig/http/with-prometheus.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { expectParagraphs, expectWhy, noProblem } from './incident.ts';
import { type } from './on-call.ts';
import type { Scene } from './scene.ts';

/**
 * The events and alerts that tell the truth about a test machine that is overloaded, or short of
 * disk space.
 */
const aboutTheMachine = [
  'node_paused',
  'ChasquiDiskIsSlow',
  ...(isShortOfSpace() ? ['ChasquiDiskFillsUp'] : []),
];
const sendersPerQueue = 16;

function isShortOfSpace(): boolean {
  const { bavail, bsize } = statfsSync(tmpdir());
  return bavail * bsize < 2e9;
}

/**
 * Senders that each wait until their job is done. So the load is as high as the machine allows, and
 * no higher.
 */
export class Load {
  /** The number of finished jobs, by the name of the queue or subscription. */
  readonly done = new Map<string, number>();
  readonly #waiting = new Map<number, () => void>();
  readonly #senders: Promise<void>[] = [];
  #sent = 0;
  #isStopping = false;

  async start({ client, signal }: Scene): Promise<void> {
    await client.queues.create({ name: 'orders', retryDelayMs: 10 });
    await client.queues.create({ name: 'steps', ordered: 'key', retryDelayMs: 10 });
    await client.topics.create({ name: 'prices', partitions: 2 });
    await client.subscriptions.put('shop', { filter: 'prices/#', retryDelayMs: 10 });
    const options = { concurrency: 8, signal, onError: () => {} };
    for (const name of ['orders', 'steps']) {
      client.queue(name).work(this.#handle, options);
      this.#send(name, (payload) => client.queue(name).send({ payload, key: `key-${payload}` }));
    }
    client.subscription('shop').work(this.#handle, options);
    this.#send('shop', (payload) => client.topic('prices').publish('tea', { payload }));
  }

  /** One job in 500 fails at its first attempt, as jobs do in a healthy system. */
  readonly #handle = (message: ReceivedMessage): void => {
    const payload = Number(message.json());
    if (payload % 500 === 499 && message.attempt === 1) {
      throw new Error('connection reset');
    }
    this.#waiting.get(payload)?.();
    this.#waiting.delete(payload);
  };

  #send(name: string, send: (payload: number) => Promise<unknown>): void {
    this.done.set(name, 0);
    const sender = async () => {
      while (!this.#isStopping) {
        const payload = this.#sent++;
        await Promise.all([
          new Promise<void>((resolve) => this.#waiting.set(payload, resolve)),
          send(payload),
        ]);
        this.done.set(name, this.done.get(name)! + 1);
      }
    };
    this.#senders.push(...Array.from({ length: sendersPerQueue }, sender));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#senders);
  }
}

/**
 * The names of the alerts that have ever fired. A scrape that takes too long is the machine's
 * fault, too.
 */
async function firedAlerts(ask: AskPrometheus): Promise<string[]> {
  const missedScrape = (await ask('min_over_time(up[1h]) == 0')).length > 0;
  const excused = [...aboutTheMachine, ...(missedScrape ? ['ChasquiNodeDoesNotServe'] : [])];
  // Prometheus finds its targets 5 s after its start. A hurried rule misses them sooner.
  const firedWhileWatched = `(ALERTS{alertstate="firing"} and on () (up offset 1s))[10m:${scrapeMs}ms]`;
  const fired = await ask(`count_over_time(${firedWhileWatched})`);
  return fired.map(({ metric }) => metric.alertname!).filter((name) => !excused.includes(name));
}

async function warningEvents({ access }: Scene): Promise<unknown[]> {
  await using admin = await connect({ nodes: [...access.nodes], token: access.onCallToken });
  const { events } = await admin.clusterEvents();
  return events.filter(({ level, code }) => level !== 'info' && !aboutTheMachine.includes(code));
}

/**
 * Makes dead letters, to prove that the silence of `why`, the events and the alert rules meant
 * something.
 */
async function expectComplaints(scene: Scene, ask: AskPrometheus): Promise<void> {
  await scene.client.queues.create({ name: 'refunds' });
  const queue = scene.client.queue('refunds');
  await queue.send(Array.from({ length: 100 }, (_, payload) => ({ payload })));
  await Promise.all(
    (await queue.receiveBatch({ max: 100 })).map((message) => message.reject('no such order')),
  );
  await expectWhy([/^no such order: 1 queue, 100 messages /]);
  await waitUntil('an event warns', async () => (await warningEvents(scene)).length > 0);
  await waitUntil('the alert fires', async () =>
    (await firedAlerts(ask)).includes('ChasquiDeadLetters'),
  );
}

export function checkHealthyBroker(scene: Scene): Promise<void> {
  return withPrometheus(scene.access, async (ask) => {
    {
      await using load = new Load();
      await load.start(scene);
      await waitUntil('the load runs', () => Math.min(...load.done.values()) >= 500, slowly);
      const scrapes = async () => Number((await ask('sum_over_time(up[1h])'))[0]?.value[1] ?? 0);
      const enough = (await scrapes()) + 2 * scrapesUntilFiring;
      const complaints: string[] = [];
      const isWatched = async () => {
        const { text } = await type('why');
        if (!noProblem.test(text.trim())) {
          complaints.push(text);
        }
        return (await scrapes()) >= enough;
      };
      await waitUntil('Prometheus has watched the load', isWatched, slowly);
      assert.equal(complaints, []);
    }
    expectParagraphs(await type('why'), [noProblem]);
    assert.equal(await warningEvents(scene), []);
    assert.equal(await firedAlerts(ask), []);
    await expectComplaints(scene, ask);
  });
}
