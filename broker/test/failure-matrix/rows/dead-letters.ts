// Rows that move messages to a queue in another partition. In a cluster the mishap spares that
// partition, so it remembers the keys of the old copies.
import { type ReceivedMessage, Reject } from '../../../../tui/client/client.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import type { Cell } from '../cell.ts';
import { idsOf, leaseMs, messagesOf, roundSize } from '../clients.ts';
import type { Row } from '../row.ts';
import { runCommand, urlOf } from '../stage.ts';

/** Creates the queue that messages move to, with a worker. */
async function openTarget(cell: Cell) {
  const queue = await cell.createQueue({}, 'spared');
  const onError = () => {}; // The mishap may make an ack fail.
  cell.inBackground(queue.work((message) => cell.arrived(message.json()), { leaseMs, onError }));
  const acked = (count: number) =>
    waitUntil(
      `${count} messages have moved`,
      async () => (await queue.info()).counts.acked === count,
    );
  return { name: queue.name, acked };
}

export const deadTo: Row = {
  name: '--dead-to',
  async open(cell) {
    const target = await openTarget(cell);
    const source = await cell.createQueue({ deadTo: target.name });
    const takeHalf = () => source.receiveBatch({ max: roundSize / 2, leaseMs });
    // One call writes one entry, so the deaths of old and new letters have the same offset too.
    const rejectHalf = async () => {
      const reject = (await takeHalf()).map(({ lease }) => ({ lease }));
      if (reject.length > 0) {
        await source.settle({ reject });
      }
    };
    let held: ReceivedMessage[] = [];
    return {
      send: (payloads) => source.send(messagesOf(payloads)).then(idsOf),
      async hold() {
        await rejectHalf();
        held = await takeHalf();
        await target.acked(roundSize / 2);
      },
      async letGo() {
        await Promise.all(held.map((message) => cell.settleOld(message.reject())));
        await rejectHalf();
        cell.inBackground(
          source.work(() => Promise.reject(new Reject('unfit')), { leaseMs, onError: () => {} }),
        );
      },
      deploy: ({ queues }) =>
        queues.create({ name: source.name, deadTo: target.name }, { ifNotExists: true }),
      renew: () => source.update({ deadTo: target.name }),
    };
  },
};

export const queueMove: Row = {
  name: 'queue move',
  async open(cell) {
    const target = await openTarget(cell);
    const source = await cell.createQueue();
    return {
      async send(payloads) {
        const receipts = await source.send(messagesOf(payloads));
        const { ports, token } = cell.stage;
        const connection = { CHASQUI_URL: urlOf(ports, 'http'), CHASQUI_TOKEN: token.token };
        await runCommand(['queue', 'move', source.name, target.name], connection);
        return idsOf(receipts);
      },
      hold: () => target.acked(roundSize),
    };
  },
};
