import { isUtf8 } from 'node:buffer';
import { limits } from '../../../../proto/limits.ts';
import { findValues, isJsonContent } from '../../../../proto/shared/text/json/json-scan.ts';
import { parseKeepingNumbers } from '../../../../proto/shared/text/json/parse-keeping-numbers.ts';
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

/** Parses each progress of a settle request again, to keep its numbers exact. */
export function withExactProgress(body: unknown, json: Buffer): unknown {
  const { extend } = (body ?? {}) as { readonly extend?: unknown };
  if (!Array.isArray(extend) || !extend.some((one) => one?.progress)) {
    return body;
  }
  for (const [index, span] of (findValues(json, ['extend', '*', 'progress']) ?? []).entries()) {
    // A reviver is slow, so it gets no text that is far above the limit of a progress.
    if (span && extend[index]?.progress && span.end - span.start <= 2 * limits.progressBytesMax) {
      extend[index].progress = parseKeepingNumbers(json.toString('utf8', span.start, span.end));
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
