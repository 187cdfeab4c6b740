import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { idsOf, type Payload } from '../clients.ts';
import { startHoldingWorker } from '../holding-worker.ts';
import type { Row } from '../row.ts';

/**
 * A topic has the longest dedup window. After the mishap, its publisher repeats every message that
 * the log still has, as an outbox relay would.
 */
export const topicDedupWindow: Row = {
  name: 'topic dedup window',
  async open(cell) {
    const dedupWindowMs = limits.dedupWindowMsMax;
    const { name } = await cell.client.topics.create({ name: cell.stage.newName(), dedupWindowMs });
    const group = cell.client.subscription<Payload>(name);
    await group.put({ filter: `${name}/#` });
    const publish = (payloads: readonly Payload[]) =>
      cell.client.topic(name).publish(
        'news',
        payloads.map((payload) => ({ payload, dedupId: `id-${payload.n}` })),
      );
    const firstIds = new Map<Payload, string>();

    return {
      ...startHoldingWorker(cell, group),
      async send(payloads) {
        const ids = idsOf(await publish(payloads));
        for (const [at, payload] of payloads.entries()) {
          if (cell.keeps !== 'nothing' || !cell.isOld(payload)) {
            firstIds.set(payload, ids[at]!);
          }
        }
        return ids;
      },
      async check() {
        assert.is((await cell.client.topics.info(name)).options.dedupWindowMs, dedupWindowMs);
        const repeats = await publish([...firstIds.keys()]);
        assert.equal(idsOf(repeats), [...firstIds.values()], 'a repeat was stored again');
      },
    };
  },
};
