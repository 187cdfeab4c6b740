import { isUtf8 } from 'node:buffer';
import { findValues, isJsonContent } from '../../../../proto/shared/text/json/json-scan.ts';
import type { EndedMessage, Ends } from '../../../router/messages/job-result-types.ts';

/**
 * Replaces each JSON result in a parsed settle request by its bytes in `json`. Parsing loses the
 * precision of numbers. Other bodies are returned unchanged.
 */
export function withResultText(body: unknown, json: Buffer): unknown {
  const { ackWithResult } = (body ?? {}) as { readonly ackWithResult?: unknown };
  if (!Array.isArray(ackWithResult)) {
    return body;
  }
  for (const [index, span] of (
    findValues(json, ['ackWithResult', '*', 'result']) ?? []
  ).entries()) {
    const ack = ackWithResult[index];
    const isJson =
      ack?.contentType === undefined ||
      (typeof ack.contentType === 'string' && isJsonContent(ack.contentType));
    if (span !== undefined && isJson && ack?.result !== undefined) {
      ack.result = json.subarray(span.start, span.end);
    }
  }
  return body;
}

/** Serialises the end of a message. A JSON result is copied in as it was stored. */
export function endJson({ result, ...end }: EndedMessage, asBase64 = false): string {
  if (result === undefined) {
    return JSON.stringify(end);
  }
  const { contentType, payload } = result;
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  const start = JSON.stringify({ ...end, contentType }).slice(0, -1);
  if (!asBase64 && isJsonContent(contentType)) {
    return `${start},"result":${bytes}}`;
  }
  const isText = !asBase64 && /^text\//i.test(contentType) && isUtf8(bytes);
  return isText
    ? `${start},"result":${JSON.stringify(`${bytes}`)}}`
    : `${start},"resultBase64":"${bytes.toString('base64')}"}`;
}

export function endsJson(
  { ends, refused, digests = {}, progress }: Ends,
  asBase64?: boolean,
): string {
  const ended = ends.map((end) => endJson(end, asBase64));
  return `{"ends":[${ended.join()}],${JSON.stringify({ refused, digests, progress }).slice(1)}`;
}
