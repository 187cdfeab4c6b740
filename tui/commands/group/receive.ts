import { onOneLine } from '../../../proto/json-format.ts';
import type { Delivery } from '../../client/client.ts';
import { payloadBytes } from '../../client/payload-bytes.ts';
import { defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { duration, flag, integer, text } from '../option.ts';
import { defined } from '../parse/defined.ts';
import { durationText } from '../print/units.ts';
import { plain, text as textView, type View } from '../print/view.ts';
import { deliveryText } from '../queue/message-view.ts';
import type { GroupKind } from './group-kind.ts';
import { HandOut } from './hand-out.ts';
import { PatientInbox } from './patient-inbox.ts';

const waitMsDefault = 5_000;
/** Most messages to fetch at a time. */
const batchMax = 100;

export const receive = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} receive`,
    summary: 'Receive messages',
    details: `A message stays leased until it is settled (${kind.noun} ack, nack, reject, release) or its lease ends; --ack acks each one once it is written. A pipe does not tell which lines its reader has taken, so there it does so after about a second. A program that may fail, or stop before the end, is safe with ${kind.noun} work. With nothing in time the exit code is 8.`,
    arguments: { name: kind.argument },
    options: {
      count: integer('How many; default 1, without end with --follow'),
      follow: flag('Go on until Ctrl-C'),
      ack: flag('Ack each message once it is written'),
      timeout: duration(
        `How long to wait for the next message; default ${durationText(waitMsDefault)}, without end with --follow`,
      ),
      lease: duration(`How long a message is held; default the ${kind.word}'s`),
      consumer: text('name', 'Name to be seen under; default the user'),
      raw: flag('Write only the payload, as it is; with several messages one a line'),
    },
    examples: [
      `chasqui ${kind.noun} receive ${kind.example} --ack`,
      `chasqui ${kind.noun} receive ${kind.example} --count 10 --timeout 30s --json`,
      `chasqui ${kind.noun} receive ${kind.example} --raw --ack > payload`,
      `chasqui ${kind.noun} work ${kind.example} -- ./handle-order`,
    ],
    client: true,
    stopsCleanly: ({ follow, count }) => follow && count === undefined,
    view: ({ raw, ack, count = 1, follow }): View<Delivery> =>
      raw
        ? plain((delivery) => rawPayload(delivery, follow || count > 1))
        : textView((delivery) => deliveryText(delivery, !ack)),
    async *run({ args: { name }, options, context }) {
      const { follow, ack, lease, consumer } = options;
      const count = options.count ?? (follow ? Number.POSITIVE_INFINITY : 1);
      const waitMs = options.timeout ?? (follow ? Number.POSITIVE_INFINITY : waitMsDefault);
      const groups = kind.groups(await context.client());
      const { messages } = groups;
      const inbox = new PatientInbox(messages, name, { ...defined({ leaseMs: lease, consumer }), waitMs, context });
      const handOut = await HandOut.open(groups, name, { context, ack, lease });
      try {
        let left = count;
        while (left > 0) {
          const size = Math.min(left, handOut.size, batchMax);
          const batch = await inbox.fetch(size);
          if (batch.length === 0) break;
          yield* handOut.rows(batch, batch.length < size);
          left -= batch.length;
        }
        if (left === count) throw new CommandError('nothing_received', `Nothing came within ${durationText(waitMs)}.`);
        await handOut.finish();
      } finally {
        await handOut.close();
      }
    },
  });

function rawPayload(delivery: Delivery, asLine: boolean): Uint8Array {
  const bytes = payloadBytes(delivery);
  if (!asLine) return bytes;
  // JSON means the same on one line. Other payloads keep their line breaks.
  const line = delivery.payloadBase64 === undefined ? Buffer.from(onOneLine(bytes.toString('utf8'))) : bytes;
  return Buffer.concat([line, Buffer.from('\n')]);
}
