import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import { onOneLine } from '../../../proto/shared/text/json/json-format.ts';
import type { Delivery } from '../../client/client.ts';
import { Fetcher, payloadBytes } from '../../client/internal.ts';
import { durationText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { decodingOf, decodingOptions } from '../messages/decoding-options.ts';
import { duration, flag, integer, text } from '../option.ts';
import { type OutputView, plain, text as textView } from '../print/output-view.ts';
import { deliveryText } from '../queues/message-view.ts';
import type { GroupKind } from './group-kind.ts';
import { OutputAcker } from './output-acker.ts';

const waitMsDefault = 5_000;
/** The maximum number of messages to fetch at a time. */
const batchMax = 100;
/** The command retries during an outage only after a node has responded to it. */
const retrying = { timeoutMs: 0, backoff: { baseMs: 200, maxMs: 5_000 } };

export const receive = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} receive`,
    summary: 'Receive messages',
    details: `The command pulls by long polling, and delivery is at-least-once. A message stays leased until it is settled (${kind.noun} ack, nack, reject, release) or its lease expires. --ack acks each message after printing it. In a pipe, the command cannot tell which lines the reader has read, so it acks about a second after printing. Use ${kind.noun} work for a program that may fail or stop early. The exit code is 8 if no message arrives in time.`,
    arguments: { name: kind.argument },
    options: {
      count: integer('Number of messages; default 1, unlimited with --follow'),
      follow: flag('Keep receiving until Ctrl-C'),
      ack: flag('Ack each message after printing it'),
      timeout: duration(
        `How long to wait for the next message; default ${durationText(waitMsDefault)}, unlimited with --follow`,
      ),
      lease: duration(`Lease time (visibility timeout); default the ${kind.word}'s`),
      consumer: text('name', 'Name in the list of consumers; default the user name'),
      raw: flag('Print only the payload, unchanged; several payloads are printed one per line'),
      ...decodingOptions,
    },
    examples: [
      `chasqui ${kind.noun} receive ${kind.example} --ack`,
      `chasqui ${kind.noun} receive ${kind.example} --count 10 --timeout 30s --json`,
      `chasqui ${kind.noun} receive ${kind.example} --raw --ack > payload`,
      `chasqui ${kind.noun} work ${kind.example} -- ./handle-order`,
    ],
    client: true,
    stopsWithReader: true,
    stopsCleanly: ({ follow, count }) => follow && count === undefined,
    view: ({ raw, ack, count = 1, follow, ...options }): OutputView<Delivery> => {
      const decoding = decodingOf(options);
      return raw
        ? plain((delivery) => rawPayload(delivery, follow || count > 1))
        : textView((delivery) => deliveryText(delivery, !ack, decoding));
    },
    async *run({ args: { name }, options, context }) {
      const { follow, ack, lease, consumer } = options;
      const count = options.count ?? (follow ? Number.POSITIVE_INFINITY : 1);
      const waitMs = options.timeout ?? (follow ? Number.POSITIVE_INFINITY : waitMsDefault);
      const groups = kind.calls(await context.client());
      const { signal } = context;
      const onOutage = ({ message }: Error) => context.note(`${message}; trying again`);
      const fetcher = new Fetcher(name, groups.messages, {
        ...retrying,
        leaseMs: lease,
        consumer,
        signal,
        onOutage,
      });
      const acker = await OutputAcker.open(groups, name, { context, ack, lease });
      try {
        let left = count;
        while (left > 0) {
          const size = Math.min(left, acker.size, batchMax);
          const batch = await nextBatch(fetcher, size, waitMs, signal);
          if (batch.length === 0) {
            break;
          }
          yield* acker.rows(batch, batch.length < size);
          left -= batch.length;
        }
        if (left === count) {
          throw nothingReceived(waitMs, fetcher);
        }
        await acker.finish();
      } finally {
        await acker.close();
      }
    },
  });

function nothingReceived(waitMs: number, { hasLostResponse }: Fetcher): CommandError {
  const doubt = hasLostResponse
    ? ' An answer was lost. If it had messages, they come again when their leases expire.'
    : '';
  return new CommandError(
    'nothing_received',
    `Nothing came within ${durationText(waitMs)}.${doubt}`,
  );
}

function rawPayload(delivery: Delivery, asLine: boolean): Uint8Array {
  const bytes = payloadBytes(delivery);
  if (!asLine) {
    return bytes;
  }
  // JSON means the same on one line. Other payloads keep their line breaks.
  const line =
    delivery.payloadBase64 === undefined ? Buffer.from(onOneLine(decodeUtf8(bytes))) : bytes;
  return Buffer.concat([line, Buffer.from('\n')]);
}

/**
 * Returns up to `max` messages, or none if `waitMs` pass first.
 * @throws ChasquiError, or the reason of an interrupt
 */
async function nextBatch(
  fetcher: Fetcher,
  max: number,
  waitMs: number,
  signal: AbortSignal,
): Promise<Delivery[]> {
  const until = performance.now() + waitMs;
  for (;;) {
    const batch = await fetcher.poll(max, until);
    if (batch === undefined) {
      signal.throwIfAborted();
    } else if (batch.length > 0 || performance.now() >= until) {
      return batch;
    }
  }
}
