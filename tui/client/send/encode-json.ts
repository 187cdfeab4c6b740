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
 * Encodes a value as JSON. `path` points to its location in the request, for error messages.
 * @throws ChasquiError `invalid_request` with the path of a value that JSON cannot hold or that
 * would arrive empty.
 */
export function encodeJson(value: unknown, path = ''): string {
  if (typeof value === 'number' && !Number.isFinite(value)) {
    throw invalidFieldError(path, `is ${value}, which JSON cannot represent`);
  }
  let json: string | undefined;
  try {
    json = JSON.stringify(value);
  } catch (error) {
    if (!(error instanceof TypeError || error instanceof RangeError)) {
      throw error;
    }
    throw invalidFieldError(
      pathOfFailure(value, path),
      `cannot be written as JSON: ${error.message.replace(/\.?(?:\n.*)?$/s, '')}`,
      error,
    );
  }
  if (json === undefined) {
    throw invalidFieldError(path, 'is not a JSON value nor bytes');
  }
  if (json === '{}' && isErrorOrRegExp(value)) {
    throw arrivesEmpty(path, value);
  }
  return typeof value !== 'string' && json.includes('{}') ? encodeHiddenContent(value, path) : json;
}

/** Returns the error for one wrong field of a request; `path` is a JSON pointer. */
export function invalidFieldError(path: string, message: string, cause?: unknown): ChasquiError {
  const detail = `${path.slice(1) || 'The request'} ${message}.`;
  return new ChasquiError('invalid_request', { detail, issues: [{ path, message }], cause });
}

/**
 * Encodes JSON with objects that would silently become `{}`: an Error keeps name and message, a Map
 * or Set throws.
 */
function encodeHiddenContent(value: unknown, path: string): string {
  return visitAll(value, path, (each, at) => {
    if (hidesContent.test(Object.prototype.toString.call(each))) {
      throw arrivesEmpty(at, each);
    }
    return isError(each) && Object.keys(each).length === 0
      ? { name: each.name, message: each.message }
      : each;
  });
}

/** Finds the path of the value that made `JSON.stringify` throw: the last one that it visited. */
function pathOfFailure(value: unknown, path: string): string {
  let last = path;
  try {
    visitAll(value, path, (each, at) => {
      last = at;
      return each;
    });
  } catch {}
  return last;
}

/** Encodes a value with `visit` as the replacer of `JSON.stringify`, and passes it each path. */
function visitAll(
  value: unknown,
  path: string,
  visit: (each: unknown, path: string) => unknown,
): string {
  const paths = new Map<unknown, string>();
  return JSON.stringify(value, function (this: unknown, name: string, each: unknown) {
    const around = paths.get(this);
    const at = around === undefined ? path : `${around}/${name}`;
    if (typeof each === 'object') {
      paths.set(each, at);
    }
    return visit(each, at);
  });
}

function arrivesEmpty(path: string, value: unknown): ChasquiError {
  return invalidFieldError(
    path,
    `would arrive as {}: it is an object of the type ${typeOf(value)}`,
  );
}
