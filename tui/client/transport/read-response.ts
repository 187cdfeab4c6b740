import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import { parseExactJson } from '../../../proto/shared/text/json/exact-json.ts';
import { errorOfProblem, isProblem } from '../chasqui-error.ts';
import type { HttpResponse } from './http-exchange.ts';
import { proxyFailure, unknownPathFailure } from './proxy-response.ts';
import type { CallResponse, RestCall } from './rest-call-types.ts';
import { type AttemptFailure, retryRules } from './retry-rules.ts';

/** The result of a successful attempt. */
export type AttemptResult = Omit<CallResponse, 'repeated' | 'node'>;

/**
 * The meaning of a response. The first two kinds come from a node, the others from another server.
 */
type Reading =
  | { readonly kind: 'result'; readonly outcome: AttemptResult }
  | { readonly kind: 'refusal'; readonly outcome: AttemptFailure }
  | { readonly kind: 'cut poll'; readonly outcome: AttemptResult }
  | { readonly kind: 'foreign'; readonly outcome: AttemptFailure };

/** Turns the response to a call into a result, or into an error with its retry rule. */
export function readResponse(
  call: RestCall,
  response: HttpResponse,
  tookMs: number,
  hasMetNode: boolean,
): Reading {
  const { status, body: bytes } = response;
  const body = call.hasFallback ? parseOrSkip(response) : parseBody(response);
  const sentAt = response.header('date');
  const requestId = response.header('x-request-id');

  if (isSuccess(status, body, call)) {
    return { kind: 'result', outcome: { status, body, bytes, sentAt, requestId } };
  }
  if (isCutPoll(response, body, call, tookMs)) {
    return { kind: 'cut poll', outcome: { status, body: undefined, bytes, sentAt, requestId } };
  }

  const about = `${call.method} ${call.path}`;
  if (!isProblem(body)) {
    const unknownPath = call.hasFallback ? unknownPathFailure(response, about) : undefined;
    return { kind: 'foreign', outcome: unknownPath ?? proxyFailure(response, about, hasMetNode) };
  }

  const error = errorOfProblem(status, body, about);
  return { kind: 'refusal', outcome: { error, rule: retryRules[error.code] } };
}

/**
 * Whether a response is a node's result: a 2xx with JSON or no body, or a body that the call
 * accepts with any status.
 */
export function isSuccess(status: number, body: unknown, call: RestCall): boolean {
  // A 2xx response with other text comes from another server.
  const fits =
    call.resultField === undefined ? typeof body !== 'string' : call.resultField in Object(body);
  const isOk = status >= 200 && status < 300;
  return (isOk && fits) || call.isResponse?.(body) === true;
}

/** Whether a proxy ended a long-poll with status 504 before its wait was over. */
function isCutPoll(
  { status }: HttpResponse,
  body: unknown,
  { waitMs = 0 }: RestCall,
  tookMs: number,
): boolean {
  // Polling again is safe: no message had arrived, and the node sees the connection close.
  return status === 504 && !isProblem(body) && tookMs < waitMs;
}

/**
 * Parses a response body that starts as a JSON object or array. Returns other text unchanged, and
 * undefined for none.
 * @throws SyntaxError for truncated JSON, which then counts as a lost response.
 */
export function parseBody(response: HttpResponse): unknown {
  const text = decodeUtf8(response.body);
  if (text === '') {
    return undefined;
  }
  const first = text[0];
  return first === '{' || first === '[' ? parseExactJson(response.body, text) : text;
}

/**
 * Parses like `parseBody`, but takes broken JSON for no body. A proxy's page may begin like JSON.
 */
function parseOrSkip(response: HttpResponse): unknown {
  try {
    return parseBody(response);
  } catch {
    return undefined;
  }
}
