import * as assert from 'uvu/assert';
import type { Matches } from '../../../../tui/client/client.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import { idsOf, messagesOf, roundSize } from '../clients.ts';
import type { Row } from '../row.ts';
import { mqttShare } from './mqtt.ts';
import { sqs } from './sqs.ts';
import { webhook } from './webhooks.ts';

/** Every payload has this word. */
const search = 'text';

/**
 * Builds a row whose messages are all postponed through the mishap. After it, a second rule lets
 * them run when idle. With `holdsLater`, the clients first take the messages that they would have
 * held through the mishap.
 */
function postponed(row: Row, holdsLater = false): Row {
  return {
    name: `postponed for ${row.name}`,
    async open(cell) {
      const clients = await row.open(cell);
      const group = await clients.group!();
      await group.postpone(search);
      let isWaiting = true;
      const allArePostponed = async () => {
        const { counts, postponed = 0, postponeRule } = await group.info();
        assert.ok(postponeRule, 'the rule is gone');
        return postponed === counts.accepted;
      };
      return {
        ...clients,
        async send(payloads) {
          await clients.send(payloads);
          if (!isWaiting) {
            return [];
          }
          await waitUntil('all messages are postponed', allArePostponed);
          return idsOf((await group.browse({ state: 'scheduled' })).messages);
        },
        hold: async () => {},
        async letGo() {
          isWaiting = false;
          await group.postpone(search, { rate: '100/s', whenIdle: true });
          if (holdsLater) {
            await clients.hold!();
          }
          await clients.letGo!();
        },
      };
    },
  };
}

export const postponedRows = [postponed(webhook, true), postponed(sqs), postponed(mqttShare)];

/**
 * The messages are counted before the mishap, and deleted after it. Later ones match too, and may
 * have their ids.
 */
export const deletedMatches: Row = {
  name: 'deleted matches',
  async open(cell) {
    const queue = await cell.createQueue();
    let counted: Matches | undefined;
    return {
      send: (payloads) => queue.send(messagesOf(payloads)).then(idsOf),
      async hold() {
        counted = await queue.countMatches(search);
        // A deleted message has reached the end of its way.
        for await (const { payload } of queue.search(search)) {
          if (cell.keeps !== 'nothing') {
            cell.arrived(payload as never);
          }
        }
      },
      async letGo() {
        const { deleted } = await queue.deleteMatches(counted!);
        assert.is(deleted, cell.keeps === 'nothing' ? 0 : roundSize);
        cell.inBackground(queue.work((message) => cell.arrived(message.json())));
      },
    };
  },
};
