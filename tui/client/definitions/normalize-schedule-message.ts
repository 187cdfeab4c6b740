// Normalizes the message of a schedule, so that the one in a file can be compared with the one on a
// broker.

import { scheduleMessageOptions } from '../../../proto/schedule-options.ts';
import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from '../../../proto/shared/bytes.ts';
import { jobNameHeader } from '../../../proto/shared/text/job-name-header.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import { payloadBytes } from '../receive/payload-bytes.ts';
import type { DefinitionItem } from './definition-schema.ts';

const json = 'application/json';
const binary = 'application/octet-stream';

/** Removes a message's defaults, and makes its payload readable if that loses nothing. */
export function canonicalMessage(message: DefinitionItem): DefinitionItem {
  const {
    payload,
    payloadBase64,
    contentType = payloadBase64 === undefined ? json : binary,
  } = message;
  const isJson = isJsonContent(String(contentType));
  const bytes =
    typeof payload === 'string' && !isJson ? encodeUtf8(payload) : payloadBytes(message);
  const content = readable(bytes, isJson) ?? { payloadBase64: encodeBase64(bytes) };
  const named = message.name ? { [jobNameHeader]: message.name } : {};
  const headers = Object.entries({ ...(message.headers as DefinitionItem), ...named }).sort(
    ([a], [b]) => (a < b ? -1 : 1),
  );
  const options: DefinitionItem = {
    ...message,
    headers: headers.length > 0 && Object.fromEntries(headers),
    contentType: contentType !== ('payload' in content ? json : binary) && contentType,
  };
  const given = Object.keys(scheduleMessageOptions).filter((name) => options[name]);
  return { ...content, ...Object.fromEntries(given.map((name) => [name, options[name]])) };
}

/**
 * The payload as a JSON value or as text. Undefined for other bytes, and for numbers that parsing
 * could round.
 */
function readable(bytes: Uint8Array, isJson: boolean): { payload: unknown } | undefined {
  const text = decodeUtf8(bytes);
  if (!isJson) {
    return /[^\P{Cc}\t\n]|\ufffd/u.test(text) ? undefined : { payload: text };
  }
  if (/[\d.]{16}|\de[+-]?\d{3}/i.test(text.replace(/"(?:[^"\\]|\\.)*"/g, ''))) {
    return undefined;
  }
  try {
    return { payload: JSON.parse(text) };
  } catch {
    return undefined;
  }
}

/** Converts a canonical message to the form that the SDK sends. */
export function outgoingMessage({ payloadBase64, ...message }: DefinitionItem): DefinitionItem {
  return payloadBase64 === undefined
    ? message
    : { ...message, payload: decodeBase64(String(payloadBase64)) };
}

/**
 * Whether a value is JSON whose numbers are exact. A parser has rounded any integer beyond 2^53
 * already.
 */
export function isExactJson(value: unknown): boolean {
  const exact = (_: string, one: unknown) =>
    typeof one === 'number' && !(Math.abs(one) < 2 ** 53) ? 1n : one;
  try {
    // It throws for a bigint and for a cycle.
    return JSON.stringify(value, exact) !== undefined;
  } catch {
    return false;
  }
}
