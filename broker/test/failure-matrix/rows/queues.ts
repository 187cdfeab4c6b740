import * as assert from 'uvu/assert';
import { idsOf, messagesOf, type Payload, roundSize } from '../clients.ts';
import { startHoldingWorker } from '../holding-worker.ts';
import type { Row } from '../row.ts';

export const plainQueue: Row = {
  name: 'plain queue',
  async open(cell) {
    const queue = await cell.createQueue();
    return {
      ...startHoldingWorker(cell, queue),
      send: (payloads) => queue.send(messagesOf(payloads)).then(idsOf),
    };
  },
};

const keys = roundSize / 2;

export const orderedQueue: Row = {
  name: 'ordered queue',
  async open(cell) {
    const queue = await cell.createQueue({ ordered: 'key' });
    const done: { key: string | undefined; n: number }[] = [];
    return {
      ...startHoldingWorker(cell, queue, {
        concurrency: keys,
        onDone: (message) => done.push({ key: message.key, n: message.json().n }),
      }),
      send: (payloads) =>
        queue.send(payloads.map((payload, at) => ({ payload, key: `k${at % keys}` }))).then(idsOf),
      check() {
        for (const [key, jobs] of Map.groupBy(done, (job) => job.key)) {
          const numbers = jobs.map(({ n }) => n);
          assert.equal(
            numbers,
            numbers.toSorted(),
            `the jobs of the key ${key} ran in the order ${numbers}`,
          );
        }
      },
    };
  },
};

/** All messages have one key, and the worker's old jobs use up its limit. */
export const limitPerKey: Row = {
  name: 'limit for each key',
  async open(cell) {
    const queue = await cell.createQueue({ maxLeasedPerKey: roundSize });
    const worker = startHoldingWorker(cell, queue);
    return {
      send: (payloads) =>
        queue.send(payloads.map((payload) => ({ payload, key: 'acme' }))).then(idsOf),
      hold: worker.hold,
      async letGo() {
        if (cell.keeps === 'leases') {
          assert.equal(await queue.receiveBatch(), [], 'a full key got another lease');
        }
        await worker.letGo();
      },
    };
  },
};

/**
 * All messages have one key, and the old ones use up its rate. The period is long where the mishap
 * must keep the window.
 */
export const ratePerKey: Row = {
  name: 'rate for each key',
  async open(cell) {
    const keepsWindow = cell.keeps === 'leases';
    const queue = await cell.createQueue({ ratePerKey: `${roundSize}/${keepsWindow ? 'h' : 's'}` });
    const worker = startHoldingWorker(cell, queue);
    return {
      send: (payloads) =>
        queue.send(payloads.map((payload) => ({ payload, key: 'acme' }))).then(idsOf),
      hold: worker.hold,
      async letGo() {
        if (keepsWindow) {
          assert.equal(await queue.receiveBatch(), [], 'an exhausted key got another message');
          await queue.update({ ratePerKey: '1000/h' });
        }
        await worker.letGo();
      },
    };
  },
};

export const subscription: Row = {
  name: 'subscription',
  async open(cell) {
    const { name } = await cell.client.topics.create({ name: cell.stage.newName(), partitions: 1 });
    const group = cell.client.subscription<Payload>(name);
    await group.put({ filter: `${name}/#` });
    return {
      ...startHoldingWorker(cell, group),
      send: (payloads) => cell.client.topic(name).publish('news', messagesOf(payloads)).then(idsOf),
    };
  },
};
