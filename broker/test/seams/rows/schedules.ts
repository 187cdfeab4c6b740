import * as assert from 'uvu/assert';
import type { QueueClient } from '../../../../tui/client/client.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import { idsOf, roundSize } from '../clients.ts';
import { startHoldingWorker } from '../holding-worker.ts';
import type { Row } from '../row.ts';

/** An offset that the definitions of the schedules never reach. The number of their entries depends on timing. */
const firstRunOffset = 200;

/** Fills a queue's log up to `firstRunOffset` with messages that are never due, so that old and new runs meet. */
async function padLog(queue: QueueClient): Promise<void> {
  const filler = { payload: 0, delayMs: 86_400_000 };
  const { offset } = await queue.send(filler);
  await queue.send(Array.from({ length: firstRunOffset - offset - 1 }, () => filler));
}

/** Some schedules are run by hand, with the ledger's payloads. One more runs every second, unless its last job has not ended. */
export const schedule: Row = {
  name: 'schedule',
  async open(cell) {
    const { schedules } = cell.client;
    const jobs = await cell.createQueue();
    const ticks = await cell.createQueue();
    const names = Array.from({ length: roundSize }, (_, index) => `by-hand-${index}`);
    const yearly = { queue: jobs.name, cron: '@yearly', paused: true, message: { payload: 0 } };
    await Promise.all(names.map((name) => schedules.create(name, yearly)));
    await schedules.create('timed', { queue: ticks.name, everyMs: 1_000, overlap: 'skip', message: { payload: 0 } });
    /** Due time → the publish times of the messages that were sent for it. */
    const runs = new Map<string, Set<number>>();
    const working = ticks.work(
      ({ headers, publishedAt }) => {
        const dueAt = headers['chasqui-due-at']!;
        runs.set(dueAt, (runs.get(dueAt) ?? new Set<number>()).add(publishedAt.getTime()));
      },
      { leaseMs: 2_000, onError: () => {} }, // The mishap may make an ack fail.
    );
    cell.inBackground(working);
    const nextRun = () => {
      const now = Date.now();
      return waitUntil('a timed run arrives', () => [...runs.keys()].some((dueAt) => Date.parse(dueAt) > now));
    };
    const worker = startHoldingWorker(cell, jobs);
    return {
      async send(payloads) {
        await Promise.all(names.map((name, at) => schedules.update(name, { message: { payload: payloads[at] } })));
        if (cell.keeps === 'nothing') await padLog(cell.client.queue(jobs.name));
        return idsOf(await Promise.all(names.map((name) => schedules.run(name))));
      },
      hold: () => Promise.all([worker.hold(), nextRun()]),
      letGo: worker.letGo,
      renew: () => schedules.update('timed', { paused: false }),
      async check() {
        await nextRun();
        const repeated = [...runs].filter(([, sent]) => sent.size > 1).map(([dueAt]) => dueAt);
        // A log that has gone back does not know the runs that it has lost.
        assert.ok(cell.keeps === 'nothing' || repeated.length === 0, `these runs were sent twice: ${repeated}`);
      },
    };
  },
};
