// The incidents that the printed advice cures alone, while their senders keep sending.
import { setTimeout as workFor } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import type { ReceivedMessage } from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import type { Incident } from './incident.ts';
import { type Printed, type } from './on-call.ts';
import type { Scene } from './scene.ts';

const queueName = 'builds';
const kinds = ['Build', 'Test', 'Lint', 'Notify', 'Package', 'Upload', 'Clean', 'Deploy'];
const curedWaitMs = 5_000;

interface Job {
  readonly name: string;
  readonly payload: { readonly project: number };
}

const usualJob = (n: number): Job => ({
  name: kinds[n % kinds.length]!,
  payload: { project: 100 + ((n * 7) % 23) },
});

/** A queue with its senders, and workers that note each run. */
class Site {
  isSending = true;
  /** The time that a job takes. */
  runMs: (job: Job) => number = () => 40;
  readonly #scene: Scene;
  readonly #isCulprit: (job: Job) => boolean;
  readonly #senders: Promise<void>[] = [];
  readonly #runs = new Map<string, number>();
  #culpritRuns = 0;
  /** The send time and the wait of the latest other job. */
  #latestOther = { sentAt: 0, waitedMs: 0 };

  constructor(scene: Scene, isCulprit: (job: Job) => boolean) {
    this.#scene = scene;
    this.#isCulprit = isCulprit;
  }

  /** Starts the usual traffic, and resolves once the queue has a past. */
  async start(): Promise<void> {
    const { client } = this.#scene;
    await client.queues.create({ name: queueName, lateAfterMs: 3_000 });
    for (const consumer of ['web-1', 'web-2', 'web-3']) {
      this.#scene.work(queueName, (message) => this.#run(message), { consumer, concurrency: 2 });
    }
    this.keepSending(8, usualJob);
    await waitUntil(
      'the queue has a past',
      async () => (await client.queues.info(queueName)).counts.acked >= 200,
    );
  }

  /** Sends `count` jobs five times a second. */
  keepSending(count: number, make: (n: number) => Job): void {
    const queue = this.#scene.client.queue(queueName);
    const send = async () => {
      for (let first = 0; this.isSending && !this.#scene.signal.aborted; first += count) {
        await Promise.all([
          queue.send(Array.from({ length: count }, (_, n) => make(first + n))),
          workFor(200),
        ]);
      }
    };
    this.#senders.push(send());
  }

  #run(message: ReceivedMessage): Promise<void> {
    const job = { name: message.name, payload: message.json() } as Job;
    const sentAt = new Date(message.publishedAt).getTime();
    this.#runs.set(message.id, (this.#runs.get(message.id) ?? 0) + 1);
    if (this.#isCulprit(job)) {
      this.#culpritRuns += 1;
    } else {
      this.#latestOther = { sentAt, waitedMs: Date.now() - sentAt };
    }
    return workFor(this.runMs(job));
  }

  /**
   * Follows the advice, and checks the cure while the senders go on. Then it ends the incident, and
   * undoes the cure.
   */
  async cure(why: Printed): Promise<void> {
    const answer = await why.follow('queue postpone');
    const curedAt = Date.now();
    const culpritRuns = this.#culpritRuns;
    const isPrompt = () =>
      this.#latestOther.sentAt > curedAt && this.#latestOther.waitedMs < curedWaitMs;
    await waitUntil('the other jobs are prompt again', isPrompt, { seen: () => this.#latestOther });
    await waitUntil('a postponed job has its turn', () => this.#culpritRuns > culpritRuns);
    (await type('queue', 'why', queueName)).says(
      /postponed: matches of \S+ run when no other message/,
    );
    this.isSending = false;
    await Promise.all(this.#senders);
    this.runMs = () => 0;
    await answer.follow('queue retry');
    await this.#scene.allDone(queueName);
    assert.is(this.#runs.size, (await this.#scene.client.queues.info(queueName)).counts.accepted);
    assert.equal([...new Set(this.#runs.values())], [1], 'a job ran twice');
  }
}

const offer = (search: string) =>
  new RegExp(`^Late: 1 queue[^]*chasqui queue postpone builds --search ${search} --when-idle`);

const flood: Incident = {
  name: 'a flood that goes on is postponed',
  async stage(scene) {
    const site = new Site(scene, ({ payload }) => payload.project === 88213);
    await site.start();
    site.keepSending(100, (n) => ({ ...usualJob(n), payload: { project: 88213 } }));
    return {
      causes: [offer('json.project:88213')],
      async repair(why) {
        why.says(/More keep arriving from/);
        await site.cure(why);
      },
    };
  },
};

const slowKind: Incident = {
  name: 'a slow kind of job that keeps coming is postponed',
  async stage(scene) {
    const isDeploy = ({ name }: Job) => name === 'Deploy';
    const site = new Site(scene, isDeploy);
    await site.start();
    site.runMs = (job) => (isDeploy(job) ? 3_000 : 40);
    return { causes: [offer('name:Deploy')], repair: (why) => site.cure(why) };
  },
};

export const cures = [flood, slowKind];
