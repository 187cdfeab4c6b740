import { limits } from '../../../proto/limits.ts';
import { isJsonContent, isNestedDeeper } from '../../../proto/shared/text/json/json-scan.ts';
import { isJson, utf8Of } from '../../text/payload-text.ts';
import { usageError } from '../command-error.ts';

/** A payload for the REST API. Base64 keeps the exact bytes, also of JSON. */
export interface OutgoingPayload {
  readonly payloadBase64: string;
  readonly contentType: string;
}

interface PayloadOptions {
  /** Whether --raw is set: the payload is never treated as JSON. */
  readonly raw: boolean;
  readonly contentType: string | undefined;
}

/**
 * Encodes a payload for sending and detects its content type: JSON, text or bytes. --content-type
 * and --raw override the detection.
 * @throws CommandError `usage`
 */
export function outgoingPayload(
  bytes: Uint8Array,
  { raw, contentType }: PayloadOptions,
): OutgoingPayload {
  const payloadBase64 = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString(
    'base64',
  );
  const text = utf8Of(bytes);
  const wantsJson = !raw && contentType !== undefined && isJsonContent(contentType);
  if (!raw && (wantsJson || contentType === undefined)) {
    if (text !== undefined && isJson(text)) {
      if (isNestedDeeper(bytes, limits.jsonDepthMax)) {
        throw usageError(
          `The JSON is nested deeper than ${limits.jsonDepthMax} levels; --raw sends it as text.`,
        );
      }
      return { payloadBase64, contentType: contentType ?? 'application/json' };
    }
    if (wantsJson) {
      throw usageError(`The payload is not JSON, which ${contentType} promises.`);
    }
  }
  return {
    payloadBase64,
    contentType:
      contentType ??
      (text === undefined ? 'application/octet-stream' : 'text/plain; charset=utf-8'),
  };
}

/** Matches the start of a JSON object or array, but not a log line such as `[info] started`. */
const jsonStart = /^\s*(?:\{|\[\s*(?:[[{"']|-?[\d.]+\s*,|$))/;
const nonFiniteNumber = /^\s*-?(?:NaN|Infinity)\s*,?\s*$/;

/**
 * Whether a text payload was probably meant as JSON. Always false with --raw or --content-type.
 */
export function looksLikeBrokenJson(
  bytes: Uint8Array,
  payload: OutgoingPayload,
  { raw, contentType }: PayloadOptions,
): boolean {
  if (raw || contentType !== undefined || !payload.contentType.startsWith('text/')) {
    return false;
  }
  const start = Buffer.from(bytes.subarray(0, 100)).toString('latin1');
  return jsonStart.test(start) || nonFiniteNumber.test(start);
}

export const brokenJsonError = (advice = '') =>
  usageError(
    `The payload begins like JSON but is not valid JSON. Correct it, or send it as text with --content-type text/plain.${advice}`,
  );
