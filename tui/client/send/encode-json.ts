import {
  bigintAsRawJson,
  isOrdinary,
  isSmallAndOrdinary,
} from '../../../proto/shared/text/json/exact-json.ts';
import { ChasquiError } from '../chasqui-error.ts';

/** Types whose content `JSON.stringify` loses: it writes `{}` for them. */
const hidesContent =
  /^\[object (?:(?:Weak)?(?:Map|Set)|\w+ Iterator|Iterator Helper|(?:Async)?Generator|Promise|(?:Shared)?ArrayBuffer|DataView|Blob|File|ReadableStream|Response|Request|Headers|FormData|URLSearchParams)\]$/;

const typeOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);

/**
 * Whether a value is an Error. `instanceof` alone misses those of another realm, such as Node's own
 * errors in Jest.
 */
const isError = (value: unknown): value is Error =>
  value instanceof Error || typeOf(value) === 'Error';

/** Whether a value is an Error or a RegExp, for which `JSON.stringify` may write `{}`. */
export const isErrorOrRegExp = (value: unknown): boolean =>
  isError(value) || typeOf(value) === 'RegExp';

/**
 * Encodes a value as JSON. A bigint becomes an integer. `path` points to the value's location in
 * the request, for error messages.
 * @throws ChasquiError `invalid_request` with the path of a value that JSON cannot hold or that
 * would arrive empty.
 */
export function encodeJson(value: unknown, path = ''): string {
  let json: string | undefined;
  try {
    json = JSON.stringify(value);
  } catch (error) {
    if (!isJsonFailure(error)) {
      throw error;
    }
    return encodeEachValue(value, path);
  }

  if (json === undefined) {
    throw invalidFieldError(path, 'is not a JSON value nor bytes');
  }
  if (json === '{}' && isErrorOrRegExp(value)) {
    throw arrivesEmpty(path, value);
  }
  return mayHaveLostContent(value, json) ? encodeEachValue(value, path) : json;
}

/** Returns the error for one wrong field of a request; `path` is a JSON pointer. */
export function invalidFieldError(path: string, message: string, cause?: unknown): ChasquiError {
  const detail = `${path.slice(1) || 'The request'} ${message}.`;
  return new ChasquiError('invalid_request', { detail, issues: [{ path, message }], cause });
}

const isJsonFailure = (error: unknown): error is Error =>
  error instanceof TypeError || error instanceof RangeError;

/** Whether `json` may have `null` or `{}` in place of a value. */
function mayHaveLostContent(value: unknown, json: string): boolean {
  if (isSmallAndOrdinary(value, json.length)) {
    return false;
  }
  // A search stops at each occurrence of its first letter, and `u` is rarer than `n`.
  return (json.includes('ull') || json.includes('{}')) && !isOrdinary(value);
}

/** Encodes a value slowly, and checks each value inside it. */
function encodeEachValue(value: unknown, path: string): string {
  const paths = new Map<unknown, string>();
  let at = path;
  function replace(this: Record<string, unknown>, name: string, each: unknown): unknown {
    const around = paths.get(this);
    at = around === undefined ? path : `${around}/${name}`;
    if (each === null && typeOf(this[name]) === 'Date') {
      throw invalidFieldError(at, 'is an invalid Date');
    }

    const written = writtenFormOf(each, at);
    if (typeof written === 'object') {
      paths.set(written, at);
    }
    return written;
  }

  try {
    return JSON.stringify(value, replace);
  } catch (error) {
    if (!isJsonFailure(error)) {
      throw error;
    }
    const reason = error.message.replace(/\.?(?:\n.*)?$/s, '');
    throw invalidFieldError(at, `cannot be written as JSON: ${reason}`, error);
  }
}

/** The value to write in place of `value`. An Error keeps its name and message. */
function writtenFormOf(value: unknown, path: string): unknown {
  if (typeOf(value) === 'Number' && !Number.isFinite(Number(value))) {
    throw invalidFieldError(path, `is ${value}, which JSON cannot represent`);
  }
  if (hidesContent.test(Object.prototype.toString.call(value))) {
    throw arrivesEmpty(path, value);
  }
  return isError(value) && Object.keys(value).length === 0
    ? { name: value.name, message: value.message }
    : bigintAsRawJson(value);
}

function arrivesEmpty(path: string, value: unknown): ChasquiError {
  return invalidFieldError(
    path,
    `would arrive as {}: it is an object of the type ${typeOf(value)}`,
  );
}
