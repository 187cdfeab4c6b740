import { limits } from '../../../proto/limits.ts';
import { decodeUtf8, encodeUtf8, utf8Length } from '../../../proto/shared/bytes.ts';

const errorsMax = 4;
const framesMax = 3;
const frameBytesMax = 140;
const joint = '; caused by ';

/**
 * Describes any thrown value within the node's limit for a reason. The first line has the type, the
 * message and the causes. The top of the stack follows.
 */
export function failureText(thrown: unknown): string {
  try {
    const chain = new Set([thrown]);
    for (const error of chain) {
      const { cause, errors } = Object(error);
      for (const next of [cause, ...(Array.isArray(errors) ? errors : [])]) {
        if (next !== undefined && chain.size < errorsMax) {
          chain.add(next);
        }
      }
    }
    const frames = (String(Object(thrown).stack).match(/(?<=^ {4})at .*/gm) ?? []).slice(
      0,
      framesMax,
    );
    const stack = frames.map((frame) => `\n  ${truncateReason(frame, frameBytesMax)}`).join('');
    // Each error gets an equal share, so that a long message cannot push out its cause.
    const share =
      Math.floor((limits.reasonBytesMax - utf8Length(stack) + joint.length) / chain.size) -
      joint.length;
    return [...chain].map((error) => truncateReason(headline(error), share)).join(joint) + stack;
  } catch {
    return 'The handler threw a value that cannot be read.';
  }
}

/**
 * The type, code and message of one error. The type `Error` is left out, because it says nothing.
 */
function headline(error: unknown): string {
  if (typeof error !== 'object' || error === null) {
    return String(error);
  }
  const { name, code, message } = error as Record<string, unknown>;
  const type = [name, error.constructor?.name].find(
    (one) => one && one !== 'Error' && one !== 'Object',
  );
  const text = typeof message === 'string' ? message : JSON.stringify(error);
  const label = [type, text.includes(String(code)) ? undefined : code].filter(Boolean).join(' ');
  return [label, text].filter(Boolean).join(': ') || 'Error';
}

/**
 * Makes a text fit to be the reason of a nack or reject: whole characters only, and at most
 * `bytesMax` bytes.
 */
export function truncateReason(text: string, bytesMax: number = limits.reasonBytesMax): string {
  const whole = String(text).toWellFormed();
  const bytes = encodeUtf8(whole);
  if (bytes.length <= bytesMax) {
    return whole;
  }
  let end = bytesMax;
  while ((bytes[end]! & 0xc0) === 0x80) {
    end--;
  }
  return decodeUtf8(bytes, 0, end);
}
