// Tells JSON, text and other bytes apart.
import { isUtf8 } from 'node:buffer';
import { limits } from '../../proto/limits.ts';
import { jsonProblem } from '../../proto/shared/text/json/json-syntax.ts';

/** Whether the bytes are a JSON object or list. MQTT 3.1.1 has no content type to say so. */
export const isJsonDocument = (bytes: Buffer): boolean =>
  /^\s*[[{]/.test(bytes.toString('latin1', 0, 64)) &&
  isUtf8(bytes) &&
  jsonProblem(bytes, limits.jsonDepthMax) === undefined;

/** Whether the bytes are UTF-8, without control characters at their start. */
export function isText(bytes: Buffer): boolean {
  const hasControlBytes = bytes
    .subarray(0, 1024)
    .some((byte) => byte < 9 || (byte > 13 && byte < 32));
  return !hasControlBytes && isUtf8(bytes);
}
