import * as assert from 'uvu/assert';
import { idsOf, messagesOf, type Payload } from '../clients.ts';
import { startHoldingWorker } from '../holding-worker.ts';
import type { Row } from '../row.ts';

/**
 * Each message matches two filters. Before the mishap, other filters replace them, so the held
 * messages match none. A log that goes back would undo that change, so it then comes first.
 */
export const changedFilters: Row = {
  name: 'changed filters',
  async open(cell) {
    const { name } = await cell.client.topics.create({ name: cell.stage.newName(), partitions: 1 });
    const group = cell.client.subscription<Payload>(name);
    const filtersFor = (path: string) => [`${name}/${path}/*`, `${name}/*/${path}`];
    let path = 'old';
    const change = async () => {
      await group.update({ filters: filtersFor('new') });
      path = 'new';
    };
    await group.put({ filters: filtersFor(path) });
    if (cell.keeps === 'nothing') {
      await change();
    }

    const worker = startHoldingWorker(cell, group);
    return {
      ...worker,
      send: (payloads) =>
        cell.client.topic(name).publish(`${path}/${path}`, messagesOf(payloads)).then(idsOf),
      async hold() {
        await worker.hold!();
        await change();
      },
      check: async () => assert.equal((await group.info()).filters, filtersFor(path)),
    };
  },
};
