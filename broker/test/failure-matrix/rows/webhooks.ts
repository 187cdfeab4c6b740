import { secret, Target } from '../../../webhooks/test/with-target.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import { idsOf, messagesOf, type Payload, roundSize } from '../clients.ts';
import type { Row } from '../row.ts';

/**
 * The target drops repeated ids, as the manual asks. It leaves its last request before the mishap
 * without a response.
 */
export const webhook: Row = {
  name: 'webhook',
  async open(cell) {
    const target = new Target();
    await target.listen('127.0.0.1', 0);
    cell.cleanup.defer(async () => void (await target.close()));
    const seen = new Set<string>();
    target.respond = ({ headers, body }) => {
      const id = headers['webhook-id']!;
      const payload: Payload = JSON.parse(String(body));
      cell.named(payload, id);
      if (!seen.has(id)) {
        cell.arrived(payload);
      }
      seen.add(id);
      return target.requests.length === roundSize ? undefined : 204;
    };
    const queue = await cell.createQueue({
      webhook: target.url,
      webhookSecret: secret,
      leaseMs: 600_000,
    });
    return {
      group: async () => queue,
      send: (payloads) => queue.send(messagesOf(payloads)).then(idsOf),
      hold: () => target.received(roundSize),
      async letGo() {
        for (const { response } of target.open) {
          response.writeHead(204).end();
        }
      },
      deploy: ({ queues }) =>
        queues.create(
          { name: queue.name, webhook: target.url, webhookSecret: secret },
          { ifNotExists: true },
        ),
      renew: () => queue.update({ webhook: target.url }),
      check: () =>
        waitUntil('all messages are acked', async () => {
          const { accepted, acked } = (await queue.info()).counts;
          return acked === accepted;
        }),
    };
  },
};
