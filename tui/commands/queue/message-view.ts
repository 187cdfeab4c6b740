import { decodeUtf8 } from '../../../proto/bytes.ts';
import { onOneLine } from '../../../proto/json-format.ts';
import { deliveryOptions } from '../../../proto/options.ts';
import type { BrowsedMessage, Delivery, FeedMessageJson, MessageStatus } from '../../client/client.ts';
import { payloadBytes } from '../../client/receive/payload-bytes.ts';
import { optionDetails } from '../option-flags.ts';
import { utf8Of } from '../parse/payload.ts';
import { safeText } from '../print/safe-text.ts';
import { bytesText } from '../print/units.ts';
import { details } from '../print/view.ts';

type Payload = Pick<Delivery, 'payload' | 'payloadBase64' | 'contentType'>;

/** A payload for display: JSON on one line, text unchanged, and other bytes as their size. */
export function payloadText(message: Payload): string {
  const bytes = payloadBytes(message);
  if (message.payloadBase64 === undefined) return onOneLine(decodeUtf8(bytes));
  return utf8Of(bytes) ?? `(${bytesText(bytes.length)} of ${message.contentType})`;
}

type Shown = Delivery | BrowsedMessage | MessageStatus;

/** The labelled fields that every view of a message shows. */
export const messageDetails = (message: Shown): (readonly [string, string | undefined])[] => [
  ['published', `${message.publishedAt} by ${message.publishedBy}`],
  ['address', message.address],
  ['key', message.key],
  ...optionDetails(deliveryOptions, message),
  [
    'type',
    message.payloadBase64 === undefined && message.contentType === 'application/json' ? undefined : message.contentType,
  ],
  ...Object.entries(message.headers ?? {}).map(([name, value]) => ['header', `${name}=${value}`] as const),
  ['payload', payloadText(message)],
];

/** Formats a message as one output line of the `tail` commands, which watch new messages. */
export function feedLine(message: FeedMessageJson): string {
  const { publishedAt, id, address, key } = message;
  const fields = [publishedAt, id, address, key === undefined ? undefined : `key=${key}`, payloadText(message)];
  return safeText(fields.filter((field) => field !== undefined).join('  '));
}

/** A received message for a terminal. With `isLeased`, includes the lease that is needed to settle it. */
export function deliveryText(delivery: Delivery, isLeased: boolean): string {
  const { id, attempt, leaseUntil, lease } = delivery;
  return `${details([
    ['message', `${id}, attempt ${attempt}`],
    ...messageDetails(delivery),
    ['leased', isLeased ? `until ${leaseUntil}` : undefined],
    ['lease', isLeased ? lease : undefined],
  ])}\n`;
}
