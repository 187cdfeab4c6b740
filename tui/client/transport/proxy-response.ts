import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { HttpResponse } from './http-exchange.ts';
import type { AttemptFailure } from './retry-rules.ts';

/**
 * Most characters that an error message quotes from the response of a server that is not a Chasqui
 * node.
 */
const shownMax = 80;

/**
 * The statuses that refuse a request for its size or form. The same request would be refused again.
 */
const refusalsOfRequest = [413, 414, 415, 431];
/** The statuses with which a proxy refuses a path that is not on its list. */
const refusalsOfPath = [401, 403, 404, 405];
const doubts = new WeakSet<ChasquiError>();

/**
 * Whether an error says that another server responded, and no node has responded to the client yet.
 */
export const suggestsWrongAddress = (error: unknown): boolean => doubts.has(error as ChasquiError);

/**
 * Converts a response from a proxy or another server into the nearest error code. The message says
 * which server responded. Once a node has responded to the client (`hasMetNode`), its address is
 * correct, and such a response is an outage.
 */
export function proxyFailure(
  response: HttpResponse,
  about: string,
  hasMetNode: boolean,
): AttemptFailure {
  const { status } = response;
  const retryAfterMs = secondsOf(response.header('retry-after'));
  const options = { status, about, retryAfterMs, detail: sentenceOf(response, hasMetNode) };
  const code = codeOf(status);
  if (refusalsOfRequest.includes(status)) {
    return { error: new ChasquiError(code, options), rule: undefined };
  }
  const error = new ChasquiError(code === 'internal' && hasMetNode ? 'unreachable' : code, options);
  if (!error.retryable) {
    doubts.add(error);
  }
  // A proxy that responds with 408 or 5xx may have passed the request on to the node.
  const done = status === 408 || status >= 500 ? 'maybe' : 'no';
  return {
    error,
    rule: { done, again: error.retryable ? 'elsewhere' : 'others', avoidsNode: true },
  };
}

/**
 * Converts a proxy's refusal of a path into `route_not_found`. Undefined for other responses. A
 * proxy may also refuse with its own page or a redirect.
 */
export function unknownPathFailure(
  response: HttpResponse,
  about: string,
): AttemptFailure | undefined {
  const { status } = response;
  const isRefusal = refusalsOfPath.includes(status) || status < 400;
  if (!isRefusal) {
    return undefined;
  }

  const detail = sentenceOf(response, true);
  return { error: new ChasquiError('route_not_found', { status, about, detail }), rule: undefined };
}

/**
 * Maps the HTTP status from a proxy or another server to an error code. Proxies respond with 502 to
 * 504 by themselves, so the request may or may not have reached a node.
 */
function codeOf(status: number): ErrorCode {
  if (status === 413) {
    return 'body_too_large';
  }
  if (status === 414 || status === 431) {
    return 'headers_too_large';
  }
  if (status === 429) {
    return 'too_many_requests';
  }
  if (status >= 502 && status <= 504) {
    return 'outcome_unknown';
  }
  return 'internal';
}

function sentenceOf({ status, header, body }: HttpResponse, hasMetNode: boolean): string {
  const name = shown(header('server') ?? '');
  const location = header('location');
  const proxy = name === '' ? 'A proxy' : `A proxy (${name})`;
  if (status === 413) {
    return `${proxy} refused the request as too large: raise its limit for bodies, or send less at once.`;
  }
  if (status === 414 || status === 431) {
    return `${proxy} refused the headers of the request as too large.`;
  }
  if (status === 429) {
    return `${proxy} refused the request: too many at once.`;
  }
  if (status >= 502 && status <= 504) {
    return `${proxy} answered with status ${status}: no Chasqui node answered it.`;
  }
  const title = shown(/<title[^>]*>([^<]*)/i.exec(decodeUtf8(body))?.[1] ?? '');
  const what = [name, title === '' ? '' : JSON.stringify(title)]
    .filter((one) => one !== '')
    .join(' ');
  const who =
    what === ''
      ? 'A server that is not a Chasqui node'
      : `A server that is not a Chasqui node, ${what},`;
  const to = location === undefined ? '' : ` and leads to ${shown(location)}`;
  return `${who} answered with status ${status}${to}.${hasMetNode ? '' : ' Is this the address of a node?'}`;
}

function shown(text: string): string {
  const line = text.replace(/[\p{Cc}\s]+/gu, ' ').trim();
  return line.length > shownMax ? `${line.slice(0, shownMax)}…` : line;
}

/**
 * Converts a `Retry-After` header from seconds to ms. Ignores the date form, which common proxies
 * do not use.
 */
function secondsOf(header: string | undefined): number | undefined {
  const seconds = Number(header);
  return header !== undefined && Number.isFinite(seconds) && seconds >= 0
    ? seconds * 1000
    : undefined;
}
