import { deliveryOptions } from '../../../proto/options.ts';
import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import type {
  BrowsedMessage,
  Delivery,
  FeedMessageJson,
  MessageStatus,
} from '../../client/client.ts';
import { payloadBytes } from '../../client/internal.ts';
import type { DecodingChoice } from '../../payloads/decode-payload.ts';
import { decodedText, readableSummary } from '../../payloads/decoded-text.ts';
import { optionDetails } from '../../text/format-option-values.ts';
import { payloadText } from '../../text/payload-text.ts';
import { safeText } from '../../text/safe-text.ts';
import { unwrapPayload } from '../../text/unwrap-base64-json.ts';
import { details } from '../print/output-view.ts';

type ShownMessage = Delivery | BrowsedMessage | MessageStatus;

/** The labelled fields that every view of a message shows. */
export const messageDetails = (
  message: ShownMessage,
  decoding: DecodingChoice,
): (readonly [string, string | undefined])[] => [
  ['published', `${message.publishedAt} by ${message.publishedBy}`],
  ['address', message.address],
  ['key', message.key],
  ['dedup id', message.dedupId || undefined],
  ...optionDetails(deliveryOptions, message),
  [
    'type',
    'payloadDeleted' in message ||
    (message.payloadBase64 === undefined && message.contentType === 'application/json')
      ? undefined
      : message.contentType,
  ],
  ...Object.entries(message.headers ?? {}).map(
    ([name, value]) => ['header', `${name}=${value}`] as const,
  ),
  ['payload', payloadText(message)],
  ['decoded', decodedText(message, decoding) ?? unwrappedText(message)],
];

function unwrappedText(message: ShownMessage): string | undefined {
  const json = unwrapPayload(payloadBytes(message));
  return json && decodeUtf8(json);
}

/** Formats a message as one output line of the `tail` commands, which watch new messages. */
export function feedLine(message: FeedMessageJson, decoding: DecodingChoice): string {
  const { publishedAt, id, address, key } = message;
  const fields = [
    publishedAt,
    id,
    address,
    key === undefined ? undefined : `key=${key}`,
    readableSummary(message, decoding),
  ];
  return safeText(fields.filter((field) => field !== undefined).join('  '));
}

/**
 * A received message for a terminal. With `isLeased`, includes the lease that is needed to settle
 * it.
 */
export function deliveryText(
  delivery: Delivery,
  isLeased: boolean,
  decoding: DecodingChoice,
): string {
  const { id, attempt, leaseUntil, lease } = delivery;
  return `${details([
    ['message', `${id}, attempt ${attempt}`],
    ...messageDetails(delivery, decoding),
    ['leased', isLeased ? `until ${leaseUntil}` : undefined],
    ['lease', isLeased ? lease : undefined],
  ])}\n`;
}
