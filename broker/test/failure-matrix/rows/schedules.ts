import * as assert from 'uvu/assert';
import { waitUntil } from '../../rig/wait-until.ts';
import { idsOf, roundSize } from '../clients.ts';
import { startHoldingWorker } from '../holding-worker.ts';
import type { Row } from '../row.ts';

const neverDue = { payload: 0, delayMs: 86_400_000 };

/**
 * Some schedules are run by hand, with the ledger's payloads. One more runs every second, unless
 * its last job has not ended.
 */
export const schedule: Row = {
  name: 'schedule',
  async open(cell) {
    const { schedules } = cell.client;
    const jobs = await cell.createQueue();
    const ticks = await cell.createQueue();
    const names = Array.from({ length: roundSize }, (_, index) => `by-hand-${index}`);
    const yearly = { queue: jobs.name, cron: '@yearly', paused: true, message: { payload: 0 } };
    await Promise.all(names.map((name) => schedules.create(name, yearly)));
    const timed = {
      queue: ticks.name,
      everyMs: 1_000,
      overlap: 'skip',
      message: { payload: 0 },
    } as const;
    await schedules.create('timed', timed);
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
      return waitUntil('a timed run arrives', () =>
        [...runs.keys()].some((dueAt) => Date.parse(dueAt) > now),
      );
    };
    const worker = startHoldingWorker(cell, jobs);
    return {
      async send(payloads) {
        await Promise.all(
          names.map((name, at) => schedules.update(name, { message: { payload: payloads[at] } })),
        );
        await cell.padLog((count) =>
          cell.client.queue(jobs.name).send(Array.from({ length: count }, () => neverDue)),
        );
        return idsOf(await Promise.all(names.map((name) => schedules.run(name))));
      },
      hold: () => Promise.all([worker.hold(), nextRun()]),
      letGo: worker.letGo,
      deploy: (client) => client.schedules.create('timed', timed, { ifNotExists: true }),
      renew: () => schedules.update('timed', { paused: false }),
      async check() {
        await nextRun();
        const repeated = [...runs].filter(([, sent]) => sent.size > 1).map(([dueAt]) => dueAt);
        // A log that has gone back does not know the runs that it has lost.
        assert.ok(
          cell.keeps === 'nothing' || repeated.length === 0,
          `these runs were sent twice: ${repeated}`,
        );
      },
    };
  },
};
