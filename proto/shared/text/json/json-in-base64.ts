// Some senders wrap their JSON in base64. Celery does it twice: over SQS, the payload is base64 of
// an object with the task's name in `headers.task`, and that object's `body` is base64 of the
// task's arguments. Searches, comparisons and the screen all see through such wrapping, by one
// rule: base64 of a valid JSON object or list stands for that JSON.
import { decodeBase64, decodeUtf8, encodeUtf8 } from '../../bytes.ts';
import { runAllSteps, type Steps } from '../../stepwise-work.ts';
import { isJsonInSteps, isOpening, quoteByte, stringText } from './json-reader.ts';
import { jsonTokensOf, trimmedJson } from './json-scan.ts';

/**
 * Whether the bytes from `at` on begin as base64 of `{` or `[` does. This cheap test rules out most
 * texts.
 */
export function mayBeBase64Json(bytes: Uint8Array, at: number): boolean {
  const first = String.fromCharCode(bytes[at] ?? 0);
  return (
    (first === 'e' || first === 'W') && /[w-z\d]/.test(String.fromCharCode(bytes[at + 1] ?? 0))
  );
}

/**
 * Decodes base64 of either alphabet, with or without padding and line breaks. Undefined for any
 * other text.
 */
function decodedBase64(text: string): Uint8Array | undefined {
  const end = text.search(/[^\w+/\r\n-]/);
  return end < 0 || /^={1,2}\s*$/.test(text.slice(end)) ? decodeBase64(text) : undefined;
}

/**
 * The object or list that a payload, or a JSON string with its quotation marks, holds in base64.
 */
export function* unwrapInSteps(
  wrapped: Uint8Array,
  kind: 'payload' | 'string',
): Steps<Uint8Array | undefined> {
  if (kind === 'string' && wrapped[0] !== quoteByte) {
    return undefined;
  }
  if (!mayBeBase64Json(wrapped, kind === 'string' ? 1 : 0)) {
    return undefined;
  }
  const text = kind === 'string' ? stringText(wrapped) : decodeUtf8(wrapped);
  yield;
  const json = decodedBase64(text);
  if (json === undefined || !isOpening(json[0])) {
    return undefined;
  }
  return (yield* isJsonInSteps(json)) ? trimmedJson(json) : undefined;
}

/**
 * The object or list in a JSON string, which is given with its quotation marks. Undefined if it
 * holds none.
 */
export const jsonInString = (value: Uint8Array): Uint8Array | undefined =>
  runAllSteps(unwrapInSteps(value, 'string'));

/** The object or list in a payload that is base64. Undefined for any other payload. */
export const jsonInPayload = (payload: Uint8Array): Uint8Array | undefined =>
  runAllSteps(unwrapInSteps(payload, 'payload'));

/**
 * The JSON that a payload is or wraps, whatever its content type, without white space around it.
 */
export function payloadJson(payload: Uint8Array): Uint8Array | undefined {
  return runAllSteps(isJsonInSteps(payload)) ? trimmedJson(payload) : jsonInPayload(payload);
}

/**
 * The parts of valid JSON text, as `jsonTokensOf` gives them, with the JSON in base64 strings in
 * place of those strings.
 */
export function* unwrappedTokens(json: Uint8Array): Generator<string, void, undefined> {
  // A string is a name, and stays as it is, if a colon follows it.
  let previous: string | undefined;
  for (const token of jsonTokensOf(json)) {
    if (previous !== undefined) {
      yield* token === ':' ? [previous] : unwrappedToken(previous);
    }
    previous = token;
  }
  if (previous !== undefined) {
    yield* unwrappedToken(previous);
  }
}

function unwrappedToken(token: string): Iterable<string> {
  const inner = /^"[eW]/.test(token) ? jsonInString(encodeUtf8(token)) : undefined;
  return inner === undefined ? [token] : unwrappedTokens(inner);
}
