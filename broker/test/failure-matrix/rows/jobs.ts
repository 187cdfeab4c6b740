import * as assert from 'uvu/assert';
import type { ReceivedMessage } from '../../../../tui/client/client.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import { idsOf, leaseMs, type Payload, roundSize } from '../clients.ts';
import { startHoldingWorker } from '../holding-worker.ts';
import type { Row } from '../row.ts';

/** A message that waits longer than any test, unless it is replaced. */
const draft = (dedupId: string, replace = true) => ({
  payload: { n: 0, text: '' },
  dedupId,
  delayMs: leaseMs,
  replace,
});

/**
 * Each message replaces a draft. Where leases outlast the mishap, the new messages have the ids of
 * the leased old ones. One more draft holds its id through the mishap.
 */
export const uniqueIds: Row = {
  name: 'unique ids',
  async open(cell) {
    const queue = await cell.createQueue({ dedupUntil: 'end' });
    const worker = startHoldingWorker(cell, queue);
    let keeper: string | undefined;
    return {
      async send(payloads) {
        const jobs = payloads.map((payload, at) => {
          return {
            payload,
            dedupId: `id-${cell.keeps === 'leases' ? at : payload.n}`,
            replace: true,
          };
        });
        await queue.send(jobs.map(({ dedupId }) => draft(dedupId)));
        return idsOf(await queue.send(jobs));
      },
      async hold() {
        await worker.hold();
        const { id } = await queue.send(draft('keeper'));
        if (cell.keeps !== 'nothing') {
          keeper = id;
        }
      },
      async letGo() {
        const { ready } = (await queue.info()).counts;
        if (cell.keeps === 'leases') {
          assert.is(ready, 0, 'a message is ready while a leased one holds its id');
        }
        await worker.letGo();
      },
      async check() {
        const { id, duplicate } = await queue.send(draft('keeper', false));
        assert.is(
          duplicate ? id : undefined,
          keeper,
          'the id was not held by exactly the surviving message',
        );
        keeper = (await queue.send(draft('keeper'))).id;
        assert.equal(idsOf((await queue.browse({ state: 'scheduled' })).messages), [keeper]);
        assert.is((await queue.find('keeper'))?.id, keeper);
        const { id: spare } = await queue.send(draft('spare'));
        assert.equal((await queue.cancel('spare')).cancelled, [{ id: spare, wasLeased: false }]);
      },
    };
  },
};

/**
 * Each message has a delay that only its longest wait ends. One more job is debounced through the
 * mishap.
 */
export const longestWait: Row = {
  name: 'longest wait',
  async open(cell) {
    const queue = await cell.createQueue({ dedupUntil: 'end' });
    const worker = startHoldingWorker(cell, queue);
    const debounce = async () => {
      await queue.send({ ...draft('keeper'), delayMs: 2 * leaseMs, maxDelayMs: leaseMs });
      return (await queue.find('keeper'))?.dueAt;
    };
    let dueAt: string | undefined;
    return {
      send(payloads) {
        const jobs = payloads.map((payload) => ({
          ...draft(`id-${payload.n}`),
          payload,
          maxDelayMs: 1,
        }));
        return queue.send(jobs).then(idsOf);
      },
      async hold() {
        await worker.hold();
        const due = await debounce();
        if (cell.keeps !== 'nothing') {
          dueAt = due;
        }
      },
      letGo: worker.letGo,
      async check() {
        const due = await debounce();
        assert.is(due, dueAt ?? due, 'the mishap has put a debounced job off');
        dueAt = due;
      },
    };
  },
};

const nameOf = (at: number) => (at % 2 === 0 ? 'resize' : 'mail');

/**
 * A worker runs jobs of two names, which report their progress. It is paused through the mishap.
 */
export const namedJobs: Row = {
  name: 'named jobs',
  async open(cell) {
    const queue = await cell.createQueue();
    const gate = Promise.withResolvers<void>();
    const held: ReceivedMessage<Payload>[] = [];
    const names = new Map<number, string>();
    const handlerOf = (name: string) => async (message: ReceivedMessage<Payload>) => {
      assert.is(names.get(message.json().n), name, 'a job went to the handler of another name');
      message.progress(message.json().n);
      if (held.length < roundSize) {
        held.push(message);
      }
      await gate.promise;
    };
    const onDone = (message: ReceivedMessage) => {
      const payload = message.json() as Payload;
      if (cell.keeps !== 'nothing' || !cell.isOld(payload)) {
        cell.arrived(payload);
      } else {
        cell.inBackground(
          Promise.reject(new Error('onDone was called for a job that the mishap has lost')),
        );
      }
    };
    const onError = (error: unknown) => {
      if (cell.keeps === 'leases' || Object(error).code !== 'stale_lease') {
        cell.inBackground(Promise.reject(error));
      }
    };
    const handlers = { resize: handlerOf('resize'), mail: handlerOf('mail') };
    const worker = queue.work(handlers, { concurrency: roundSize, leaseMs, onDone, onError });
    cell.inBackground(worker);
    cell.cleanup.defer(gate.resolve);
    const progressOf = async ({ id }: ReceivedMessage) =>
      (await cell.client.messages.status(id)).groups[0]?.progress;
    const reportLate = async ({ lease }: ReceivedMessage) => {
      const [result] = await queue.settle({ extend: [{ lease, progress: 'late' }] });
      if ('error' in result!) {
        throw result.error;
      }
    };
    return {
      send(payloads) {
        for (const [at, { n }] of payloads.entries()) {
          names.set(n, nameOf(at));
        }
        return queue
          .send(payloads.map((payload, at) => ({ payload, name: nameOf(at) })))
          .then(idsOf);
      },
      async hold() {
        await waitUntil('the worker holds its jobs', () => worker.running === roundSize);
        await waitUntil('the progress is shown', async () => {
          held[0]?.progress('early');
          return held[0] !== undefined && (await progressOf(held[0])) === 'early';
        });
        worker.pause();
      },
      async letGo() {
        if (await cell.settleOld(reportLate(held[1]!))) {
          assert.is(await progressOf(held[1]!), 'late');
        }
        gate.resolve();
        await waitUntil(
          'the paused worker has ended its jobs',
          () => worker.running === 0 && worker.state === 'paused',
        );
        worker.concurrency = 2;
        worker.resume();
      },
      check: () => waitUntil('the worker polls', () => worker.state === 'polling'),
    };
  },
};
