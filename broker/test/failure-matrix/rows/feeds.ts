import { waitUntil } from '../../rig/wait-until.ts';
import { idsOf, messagesOf } from '../clients.ts';
import type { Row } from '../row.ts';

/** A feed may miss messages only if it reports a gap. The sender then sends them again. */
export const feed: Row = {
  name: 'feed',
  async open(cell) {
    const queue = await cell.createQueue();
    const opened = Promise.withResolvers<void>();
    const seen = new Set<number>();
    let gaps = 0;
    const watch = async () => {
      for await (const message of queue.feed({ onOpen: opened.resolve, onDropped: () => gaps++ })) {
        seen.add(message.json().n);
        cell.arrived(message.json());
      }
    };
    cell.inBackground(watch());
    await opened.promise;
    return {
      async send(payloads) {
        const hasSeenAll = () => payloads.every(({ n }) => seen.has(n));
        const sendOnce = async () => {
          const gapsBefore = gaps;
          const receipts = await queue.send(messagesOf(payloads));
          await waitUntil(
            'the feed shows the messages, or reports a gap',
            () => hasSeenAll() || gaps > gapsBefore,
          );
          return idsOf(receipts);
        };
        const ids = await sendOnce();
        while (!hasSeenAll()) {
          await sendOnce();
        }
        return ids;
      },
    };
  },
};
