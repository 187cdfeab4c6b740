import * as assert from 'uvu/assert';
import type { Chasqui, QueueClient } from '../../../../tui/client/client.ts';
import { UnreliableLink } from '../../rig/network/unreliable-link.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import type { Cell } from '../cell.ts';
import { idsOf, type Payload } from '../clients.ts';
import { startHoldingWorker } from '../holding-worker.ts';
import type { Row } from '../row.ts';

/**
 * Stores a result before the mishap. Returns the check that it can still be read, unless the log
 * has gone back.
 */
async function storeEarlyResult(queue: QueueClient, cell: Cell): Promise<() => Promise<void>> {
  if (cell.keeps === 'nothing') {
    return async () => {};
  }
  const { id } = await queue.send({ payload: 0 });
  const [message] = await queue.receiveBatch();
  await message!.ack({ result: 'early' });
  return async () => assert.is((await cell.client.messages.ended(id)).result, 'early');
}

/**
 * Two senders wait for their results. The near one follows the leaders. The far one cannot reach
 * the broker until the new messages are stored, so it asks for ids that may belong to other
 * messages by then.
 */
export const results: Row = {
  name: 'results',
  async open(cell) {
    const queue = await cell.createQueue();
    const link = new UnreliableLink(cell.stage.ports.http);
    await link.listen();
    cell.cleanup.defer(() => link.close());
    const far = cell.cleanup.use(
      await cell.stage.connect({ nodes: `http://127.0.0.1:${link.port}` }),
    );
    const near = cell.cleanup.use(await cell.stage.connect({ learnNodes: true }));
    const expectEarlyResult = await storeEarlyResult(cell.client.queue(queue.name), cell);
    const worker = startHoldingWorker(cell, queue, { results: true });
    const requests: Promise<void>[] = [];
    const request = async (client: Chasqui, payload: Payload) => {
      const isGone = cell.keeps === 'nothing' && cell.isOld(payload);
      const end = await client
        .queue(queue.name)
        .send({ payload }, { wait: true })
        .catch((error) => {
          if (!isGone) {
            throw error;
          }
        });
      const seen = `the sender of message ${payload.n} got ${JSON.stringify(end)}`;
      assert.equal(end?.result, isGone ? undefined : payload, seen);
    };
    const acceptedCount = async () => (await queue.info()).counts.accepted;
    return {
      async send(payloads) {
        const wanted = (await acceptedCount()) + payloads.length;
        const sent = payloads.map((payload, at) =>
          request(cell.isOld(payload) && at % 2 ? far : near, payload),
        );
        let refusal: unknown;
        Promise.all(sent).catch((error) => (refusal = error));
        await waitUntil(
          'the requests are stored',
          async () => refusal !== undefined || (await acceptedCount()) >= wanted,
        );
        if (refusal !== undefined) {
          throw refusal;
        }
        requests.push(...sent);
        const pages = [
          await queue.browse({ state: 'ready' }),
          await queue.browse({ state: 'leased' }),
        ];
        return [...new Set(pages.flatMap(({ messages }) => idsOf(messages)))];
      },
      async hold() {
        await worker.hold();
        await waitUntil('the far sender waits', () =>
          Buffer.concat(link.sent).includes('/v1/messages/ends'),
        );
        link.state = 'refuse';
        link.cutAll();
      },
      letGo() {
        link.state = 'pass';
        return worker.letGo();
      },
      check: () => Promise.all([...requests, expectEarlyResult()]),
    };
  },
};

/**
 * A queue keeps the results and ids of its jobs. One job ends before the mishap, and the others
 * after it. A second send of each must get the result of the first.
 */
export const keptResults: Row = {
  name: 'kept results',
  async open(cell) {
    const queue = await cell.createQueue({
      dedupUntil: 'end',
      keepAckedIds: true,
      keepResultsMs: 2 * 86_400_000,
    });
    const jobOf = (payload: Payload) => ({ payload, dedupId: `job-${payload.n}` });
    const kept: Payload[] = [];
    if (cell.keeps !== 'nothing') {
      const early = { n: 0, text: 'early' };
      await queue.send(jobOf(early));
      const [message] = await queue.receiveBatch();
      await message!.ack({ result: early });
      kept.push(early);
    }
    const worker = startHoldingWorker(cell, queue, { results: true });
    return {
      async send(payloads) {
        const ids = idsOf(await queue.send(payloads.map(jobOf)));
        kept.push(...payloads.filter((one) => cell.keeps !== 'nothing' || !cell.isOld(one)));
        return ids;
      },
      hold: worker.hold,
      letGo: worker.letGo,
      async check() {
        const { accepted } = (await queue.info()).counts;
        const ends = await queue.send(kept.map(jobOf), { wait: true });
        assert.equal(
          ends.map(({ result }) => result),
          kept,
        );
        assert.is(
          (await queue.info()).counts.accepted,
          accepted,
          'a finished job was stored again',
        );
      },
    };
  },
};
