// A queue whose senders keep sending, and whose workers measure whether a cure helps.
import { setTimeout as workFor } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import type { ReceivedMessage } from '../../../tui/client/client.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type Printed, type } from './on-call.ts';
import type { Scene } from './scene.ts';

export const queueName = 'builds';
export const usualRunMs = 200;
const workers = ['web-1', 'web-2', 'web-3'];
const concurrency = 4;
const slots = workers.length * concurrency;
const kinds = ['Build', 'Test', 'Lint', 'Notify', 'Package', 'Upload', 'Clean', 'Deploy'];

/** A cure is judged over this time. */
const measuredMs = 5_000;
const curedWaitMs = 5_000;

export interface Job {
  readonly name: string;
  readonly payload: { readonly project: number };
}

export const usualJob = (n: number): Job => ({
  name: kinds[n % kinds.length]!,
  payload: { project: 100 + ((n * 7) % 23) },
});

interface Run {
  readonly id: string;
  readonly isCulprit: boolean;
  readonly waitedMs: number;
  readonly startedAt: number;
  endedAt: number;
}

/** The stats of the workers over some seconds. */
interface Measured {
  /** The longest wait of a job that is no culprit. Infinity if none began. */
  readonly othersWaitMs: number;
  /** The share of the time in which the workers' slots had a job. */
  readonly busyShare: number;
  /** The most culprits that ran at once. */
  readonly culpritSlots: number;
}

/** A further condition of a cure. `before` has the stats of the moment of the command. */
export type Check = (measured: Measured, before: Measured) => boolean;

const isHelped = ({ othersWaitMs, culpritSlots }: Measured): boolean =>
  othersWaitMs < curedWaitMs && culpritSlots > 0;

export class MeasuredQueue {
  /** The time that a job takes. */
  runMs: (job: Job) => number = () => usualRunMs;
  #isSending = true;
  readonly #scene: Scene;
  readonly #isCulprit: (job: Job) => boolean;
  readonly #senders: Promise<void>[] = [];
  readonly #runs: Run[] = [];

  constructor(scene: Scene, isCulprit: (job: Job) => boolean) {
    this.#scene = scene;
    this.#isCulprit = isCulprit;
  }

  /** Starts the usual traffic, a third of the workers' capacity. Resolves once it has a past. */
  async start(make = usualJob): Promise<void> {
    const { client } = this.#scene;
    await client.queues.create({ name: queueName, lateAfterMs: 3_000 });
    for (const consumer of workers) {
      this.#scene.work(queueName, (message) => this.#run(message), { consumer, concurrency });
    }

    this.keepSending(() => 4, make);
    await waitUntil('the queue has a past', () => this.#runs.length >= 300, slowly);
  }

  /** Sends `count` jobs five times a second. */
  keepSending(count: () => number, make: (n: number) => Job): void {
    const queue = this.#scene.client.queue(queueName);
    const send = async () => {
      let n = 0;
      while (this.#isSending && !this.#scene.signal.aborted) {
        const jobs = Array.from({ length: count() }, () => make(n++));
        await Promise.all([jobs.length > 0 && queue.send(jobs), workFor(200)]);
      }
    };
    this.#senders.push(send());
  }

  /**
   * Runs the printed command as it is, and checks the cure while the senders go on: the others are
   * prompt, the culprits still run, and `holds` is true. Then it ends the incident.
   */
  async cure(why: Printed, holds: Check): Promise<void> {
    const suffer = () => this.#measure().othersWaitMs > curedWaitMs;
    await waitUntil('the other jobs wait too long', suffer, slowly);

    const before = this.#measure();
    const output = await why.follow('queue postpone');
    const options = { ...slowly, seen: () => ({ before, now: this.#measure() }) };
    await waitUntil('the other jobs are prompt again', () => isHelped(this.#measure()), options);

    // Until now, the backlog of the others has kept the workers busy.
    const helpedAt = Date.now();
    const isCured = () => {
      const measured = this.#measure();
      return Date.now() - measuredMs > helpedAt && isHelped(measured) && holds(measured, before);
    };
    await waitUntil('the cure holds', isCured, options);

    const after = await type('queue', 'why', queueName);
    after.says(/postponed: matches of /);
    assert.not.match(after.text, /queue postpone|add consumers/i, after.text);

    this.#isSending = false;
    await Promise.all(this.#senders);
    this.runMs = () => 0;
    await output.follow('queue retry');
    await this.#expectAllRan();
  }

  async #run(message: ReceivedMessage): Promise<void> {
    const job = { name: message.name, payload: message.json() } as Job;
    const startedAt = Date.now();
    const run = {
      id: message.id,
      isCulprit: this.#isCulprit(job),
      waitedMs: startedAt - new Date(message.publishedAt).getTime(),
      startedAt,
      endedAt: Infinity,
    };
    this.#runs.push(run);

    await workFor(this.runMs(job));
    run.endedAt = Date.now();
  }

  #measure(): Measured {
    const now = Date.now();
    const from = now - measuredMs;
    const runs = this.#runs.filter(({ endedAt }) => endedAt > from);
    const culprits = runs.filter(({ isCulprit }) => isCulprit);
    const waits = runs.filter(({ isCulprit }) => !isCulprit).map(({ waitedMs }) => waitedMs);

    const timeOf = (run: Run) => Math.min(run.endedAt, now) - Math.max(run.startedAt, from);
    const culpritsAt = (at: number) =>
      culprits.filter(({ startedAt, endedAt }) => startedAt <= at && at < endedAt).length;
    return {
      othersWaitMs: waits.length > 0 ? Math.max(...waits) : Infinity,
      busyShare: runs.reduce((sum, run) => sum + timeOf(run), 0) / (slots * measuredMs),
      culpritSlots: Math.max(0, ...culprits.map(({ startedAt }) => culpritsAt(startedAt))),
    };
  }

  async #expectAllRan(): Promise<void> {
    await this.#scene.allDone(queueName);
    const { accepted } = (await this.#scene.client.queues.info(queueName)).counts;
    assert.is(new Set(this.#runs.map(({ id }) => id)).size, accepted);
    // A crash forgets leases, so their jobs may run again.
    assert.ok(this.#scene.hasCrashed || this.#runs.length === accepted, 'a job ran twice');
  }
}
