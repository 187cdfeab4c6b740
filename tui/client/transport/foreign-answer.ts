import { decodeUtf8 } from '../../../proto/bytes.ts';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { HttpAnswer } from './http-exchange.ts';
import { type Failure, foreignRule } from './retry-rules.ts';

/** Most characters that an error message quotes from the response of a server that is not a Chasqui node. */
const shownMax = 80;

/**
 * Converts a response from a proxy or another server into the nearest error code. The message says which server
 * answered.
 */
export function foreignFailure(answer: HttpAnswer, about: string): Failure {
  const { status } = answer;
  const options = { status, about, retryAfterMs: secondsOf(answer.header('retry-after')), detail: sentenceOf(answer) };
  return { error: new ChasquiError(codeOf(status), options), rule: foreignRule(status) };
}

/**
 * Maps the HTTP status from a proxy or another server to an error code. Proxies answer 502 to 504 by themselves, so the
 * request may or may not have reached a node.
 */
function codeOf(status: number): ErrorCode {
  if (status === 413) return 'body_too_large';
  if (status === 414 || status === 431) return 'headers_too_large';
  if (status === 429) return 'too_many_requests';
  if (status >= 502 && status <= 504) return 'outcome_unknown';
  return 'internal';
}

function sentenceOf({ status, header, body }: HttpAnswer): string {
  const name = shown(header('server') ?? '');
  const location = header('location');
  const proxy = name === '' ? 'A proxy' : `A proxy (${name})`;
  if (status === 413)
    return `${proxy} refused the request as too large: raise its limit for bodies, or send less at once.`;
  if (status === 414 || status === 431) return `${proxy} refused the headers of the request as too large.`;
  if (status === 429) return `${proxy} refused the request: too many at once.`;
  if (status >= 502 && status <= 504) return `${proxy} answered with status ${status}: no Chasqui node answered it.`;
  const title = shown(/<title[^>]*>([^<]*)/i.exec(decodeUtf8(body))?.[1] ?? '');
  const what = [name, title === '' ? '' : JSON.stringify(title)].filter((one) => one !== '').join(' ');
  const who = what === '' ? 'A server that is not a Chasqui node' : `A server that is not a Chasqui node, ${what},`;
  const to = location === undefined ? '' : ` and leads to ${shown(location)}`;
  return `${who} answered with status ${status}${to}. Is this the address of a node?`;
}

function shown(text: string): string {
  const line = text.replace(/[\p{Cc}\s]+/gu, ' ').trim();
  return line.length > shownMax ? `${line.slice(0, shownMax)}…` : line;
}

/** Converts a `Retry-After` header from seconds to ms. Ignores the date form, which common proxies do not use. */
function secondsOf(header: string | undefined): number | undefined {
  const seconds = Number(header);
  return header !== undefined && Number.isFinite(seconds) && seconds >= 0 ? seconds * 1000 : undefined;
}
