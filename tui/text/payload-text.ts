import { decodeUtf8 } from '../../proto/shared/bytes.ts';
import { onOneLine } from '../../proto/shared/text/json/json-format.ts';
import { isJsonContent } from '../../proto/shared/text/json/json-scan.ts';
import type { Delivery, MessageStatus } from '../client/client.ts';
import { payloadBytes } from '../client/internal.ts';
import { bytesText } from './number-text.ts';
import { celeryTaskOf, unwrapPayload } from './unwrap-base64-json.ts';

/** Decodes UTF-8. Returns `undefined` for invalid bytes. */
export function utf8Of(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

export type Payload = Pick<Delivery, 'payload' | 'payloadBase64' | 'contentType'> &
  Pick<MessageStatus, 'payloadDeleted'>;

/** Stands for the payload of a message that was deleted from its queue. */
export const deletedPayloadText = '(deleted)';

/** A payload for display: JSON on one line, text unchanged, and other bytes as their size. */
export function payloadText(message: Payload): string {
  if (message.payloadDeleted) {
    return deletedPayloadText;
  }
  const bytes = payloadBytes(message);
  if (message.payloadBase64 === undefined) {
    return onOneLine(decodeUtf8(bytes));
  }
  return utf8Of(bytes) ?? `(${bytesText(bytes.length)} of ${message.contentType})`;
}

/**
 * A payload for a row of a list. JSON in base64 is unwrapped, and a Celery message shows its task
 * and its arguments.
 */
export function payloadSummary(message: Payload): string {
  const bytes = payloadBytes(message);
  const task = celeryTaskOf(bytes);
  if (task !== undefined) {
    return `${task.name} ${task.args} ${task.kwargs}`;
  }
  const json = unwrapPayload(bytes);
  return json === undefined ? payloadText(message) : decodeUtf8(json);
}

export interface ResultFields {
  readonly resultContentType: string;
  readonly resultBase64: string;
}

/**
 * A result for display: JSON on one line, text without its last line break, and other bytes as
 * their size.
 */
export function resultText({ resultContentType: contentType, resultBase64 }: ResultFields): string {
  const text = payloadText({ contentType, payloadBase64: resultBase64 }).trimEnd();
  return isJsonContent(contentType) ? onOneLine(text) : text;
}
