import { randomUUID } from 'node:crypto';
import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { FastifySchemaValidationError } from 'fastify/types/schema.js';
import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import {
  nameProblem,
  withPatternInWords,
} from '../../../proto/shared/text/pattern-descriptions.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { InvalidFields, issuesMax, type ValidationIssue } from '../../router/input-checks.ts';
import type { ListenerContext } from '../listener.ts';
import { thoroughValidator, type Validate } from './bodies/request-body.ts';
import { hideAddresses } from './hide-addresses.ts';
import { countFailed } from './settle-call-rate-limit.ts';

type Log = ListenerContext['log'];
type Metrics = ListenerContext['metrics'];

/**
 * The details of one failed call. The status and title of its response come from the error
 * catalogue.
 */
export interface CallFailure {
  readonly code: ErrorCode;
  readonly detail?: string | undefined;
  readonly retryAfterMs?: number | undefined;
  readonly issues?: readonly ValidationIssue[] | undefined;
  readonly results?: readonly unknown[] | undefined;
}

/**
 * An error that carries its whole failure, such as the result of each message of a refused send.
 */
export class RefusedCall extends BrokerError {
  readonly failure: CallFailure;

  constructor(failure: CallFailure) {
    super(failure.code);
    this.failure = failure;
  }
}

/** The body of an error response. Serialising it drops the undefined fields. */
export function toProblem(
  { code, detail, retryAfterMs, issues, results }: CallFailure,
  requestId: string,
) {
  const { status, sentence } = errorCatalogue[code];
  return {
    type: 'about:blank',
    title: sentence,
    status,
    code,
    detail,
    retryAfterMs,
    requestId,
    issues,
    results,
  };
}

/** Formats Retry-After in whole seconds. Never 0, which would invite an immediate retry. */
const retryAfterSeconds = (retryAfterMs: number): string =>
  String(Math.max(1, Math.ceil(retryAfterMs / 1000)));

/** An invalid body up to this size is validated a second time, to report all of its problems. */
const thoroughBodyBytesMax = 64 * 1024;

const frameworkCodes: Readonly<Record<string, ErrorCode>> = {
  FST_ERR_CTP_BODY_TOO_LARGE: 'body_too_large',
  FST_ERR_CTP_INVALID_MEDIA_TYPE: 'unsupported_media_type',
};

/** Writes a failure as `application/problem+json`. */
export function sendFailure(reply: FastifyReply, failure: CallFailure): FastifyReply {
  const problem = toProblem(failure, reply.request.id);
  // Generic HTTP clients expect Retry-After with these statuses.
  if (problem.status === 429 || problem.status === 503) {
    reply.header('retry-after', retryAfterSeconds(failure.retryAfterMs ?? 0));
  }
  if (problem.status === 401) {
    reply.header('www-authenticate', 'Bearer');
  }
  return reply
    .code(problem.status)
    .header('content-type', 'application/problem+json')
    .send(JSON.stringify(problem));
}

/**
 * Throws the failure that REST returns if a part of a request, such as a small `body`, does not fit
 * its schema.
 */
export function checkRequestPart(part: string, validate: Validate, value: unknown): void {
  if (validate(value) !== false) {
    return;
  }
  const thorough = thoroughValidator(validate);
  thorough(value);
  throw new RefusedCall(toValidationFailure(part, thorough.errors!, value));
}

/** Converts the error of Fastify's validation to the failure to respond with. */
function validationFailure(
  { validation = [], validationContext: part = 'body' }: FastifyError,
  request: FastifyRequest,
) {
  if (part === 'body' && Number(request.headers['content-length']) <= thoroughBodyBytesMax) {
    const thorough = thoroughValidator(request.getValidationFunction('body') as never);
    if (thorough(request.body) === false) {
      return toValidationFailure(part, thorough.errors!, request.body);
    }
  }
  return toValidationFailure(part, validation, request[part === 'querystring' ? 'query' : part]);
}

/**
 * Rewrites the path of an invalid field to its location in the HTTP request, such as `/body/name`.
 */
function locateInRequest({ path, message }: ValidationIssue): ValidationIssue {
  if (path === 'idempotencyKey') {
    return { path: '/headers/idempotency-key', message };
  }
  return { path: path.startsWith('/') ? path : `/body/${path}`, message };
}

/**
 * Converts a known kind of error to a failure. Undefined for any other error, whose text must not
 * reach the client.
 */
function expectedFailure(error: FastifyError | BrokerError): CallFailure | undefined {
  if (error instanceof InvalidFields) {
    return { code: error.code, issues: error.issues.map(locateInRequest) };
  }
  if (error instanceof RefusedCall) {
    return error.failure;
  }
  if (error instanceof BrokerError) {
    return error;
  }
  const code = frameworkCodes[error.code];
  if (code !== undefined) {
    return { code };
  }
  const { statusCode } = error;
  return statusCode !== undefined && statusCode >= 400 && statusCode < 500
    ? { code: 'invalid_request', detail: error.message }
    : undefined;
}

/**
 * Counts an error, and returns the failure to respond with. An unexpected error is logged with the
 * request id and returned as `internal`, without its text or stack.
 */
export function reportFailure(
  error: FastifyError | BrokerError,
  call: { readonly requestId: string; readonly method: string; readonly url: string | undefined },
  log: Log,
  metrics: Metrics,
): CallFailure {
  const failure = expectedFailure(error) ?? { code: 'internal' };
  metrics.refused(failure.code);
  if (errorCatalogue[failure.code].status === 500) {
    log.error({ err: error, ...call }, 'request failed');
  }
  return failure;
}

/**
 * Turns all errors into responses. Call it before routes are added. `afterFailure` follows the
 * response, whose timing must not reveal what the node knows about a user.
 */
export function handleErrors(
  app: FastifyInstance,
  log: Log,
  metrics: Metrics,
  afterFailure: (request: FastifyRequest, code: ErrorCode) => void,
): void {
  app.setErrorHandler<FastifyError>((thrown, request, reply) => {
    const error =
      thrown.validation === undefined
        ? thrown
        : new RefusedCall(validationFailure(thrown, request));
    const call = { requestId: request.id, method: request.method, url: request.routeOptions.url };
    const counted = countFailed(request.identity?.uncounted, error);
    const failure = reportFailure(counted, call, log, metrics);

    sendFailure(reply, request.identity ? failure : forStranger(failure));
    afterFailure(request, failure.code);
    return reply;
  });
}

/** A failure as a caller without a token sees it. One of the node itself may name its database. */
function forStranger(failure: CallFailure): CallFailure {
  const { code, detail, retryAfterMs } = failure;
  return detail !== undefined && errorCatalogue[code].status >= 500
    ? { code, detail: hideAddresses(detail), retryAfterMs }
    : failure;
}

const pathLengthMax = 300;

const partPaths: Readonly<Record<string, string>> = {
  body: '/body',
  querystring: '/query',
  params: '/path',
  headers: '/headers',
};

const escapeStep = (name: string): string => name.replaceAll('~', '~0').replaceAll('/', '~1');

/** Converts one validator error to a path and a message. */
function toIssue(partPath: string, error: FastifySchemaValidationError): ValidationIssue {
  const at = `${partPath}${error.instancePath}`;
  const { params, keyword } = error;
  switch (keyword) {
    case 'additionalProperties':
      return {
        path: `${at}/${escapeStep(String(params.additionalProperty))}`,
        message: 'is not a known field',
      };
    case 'required':
      return {
        path: `${at}/${escapeStep(String(params.missingProperty))}`,
        message: 'is required',
      };
    default:
      return { path: at, message: withPatternInWords(error.message ?? keyword) };
  }
}

/**
 * Merges the errors for a union of literals, one per literal and one overall, into one error that
 * lists the choices.
 */
function joinChoices(
  errors: readonly FastifySchemaValidationError[],
): FastifySchemaValidationError[] {
  const literals = errors.filter(({ keyword }) => keyword === 'const');
  const choices = Map.groupBy(literals, ({ instancePath }) => instancePath);
  return errors
    .filter(({ keyword }) => keyword !== 'const')
    .map((error) => {
      const own = error.keyword === 'anyOf' ? choices.get(error.instancePath) : undefined;
      const values = own?.map(({ params }) => JSON.stringify(params.allowedValue));
      return values === undefined
        ? error
        : { ...error, message: `must be one of ${values.join(', ')}` };
    });
}

/**
 * Returns a more specific error code than `invalid_request` for a schema violation, if there is
 * one. `context` is the invalid part of the request, such as `body`.
 */
function ownCode(context: string, error: FastifySchemaValidationError): ErrorCode | undefined {
  const pattern = error.keyword === 'pattern' ? error.params.pattern : undefined;
  if (context === 'params' && error.instancePath === '/id' && pattern) {
    return 'invalid_message_id';
  }
  if (pattern === limits.namePattern || pattern === limits.topicPattern) {
    return 'invalid_name';
  }
  if (context === 'querystring' && error.instancePath === '/cursor') {
    return 'invalid_cursor';
  }
  if (context === 'body' && error.keyword === 'maxItems' && error.instancePath === '/messages') {
    return 'batch_too_large';
  }
  return undefined;
}

/**
 * Converts validator errors to a failure. Issue paths are JSON pointers such as `/body/name` or
 * `/query/limit`.
 */
function toValidationFailure(
  context: string,
  errors: readonly FastifySchemaValidationError[],
  value: unknown,
): CallFailure {
  const joined = joinChoices(errors).slice(0, issuesMax);
  const codes = new Set(joined.map((error) => ownCode(context, error)));
  const [only] = codes;
  const issues = joined.map((error) => {
    const { path, message } = toIssue(partPaths[context] ?? '', error);
    return { path: path.slice(0, pathLengthMax), message };
  });
  const code = codes.size === 1 && only !== undefined ? only : 'invalid_request';
  // Clients show a detail in place of the issues, so it must be about the only one.
  const detail = joined.length === 1 ? nameProblemOf(joined[0]!, value) : undefined;
  return { code, detail, issues };
}

/** Explains a validator error about a name. `part` is the value that was validated. */
function nameProblemOf(
  { instancePath, params }: FastifySchemaValidationError,
  part: unknown,
): string | undefined {
  const steps = instancePath.split('/').slice(1);
  const name = steps.reduce((value, step) => Object(value)[step], part);
  return typeof name === 'string' ? nameProblem(String(params.pattern), name) : undefined;
}

const socketFailures: Readonly<Record<string, CallFailure>> = {
  HPE_HEADER_OVERFLOW: { code: 'headers_too_large' },
  ERR_HTTP_REQUEST_TIMEOUT: { code: 'request_timeout' },
};

/**
 * Responds to a request that is not HTTP, is too large or never arrives in full, and closes its
 * connection. There is no Fastify reply at this point, so the response is written straight to the
 * socket.
 */
export function respondToBrokenRequest(error: NodeJS.ErrnoException, socket: Socket): void {
  const isClosed = error.code === 'ECONNRESET' || !socket.writable;
  if (isClosed || isUnused(socket) || isResponding(socket)) {
    socket.destroy();
    return;
  }
  const failure = socketFailures[error.code ?? ''] ?? {
    code: 'invalid_request',
    detail: 'This is not an HTTP/1.1 request.',
  };
  const problem = toProblem(failure, randomUUID());
  const body = JSON.stringify(problem);
  const headers = [
    `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}`,
    'Content-Type: application/problem+json',
    `Content-Length: ${Buffer.byteLength(body)}`,
    `X-Request-Id: ${problem.requestId}`,
    'Connection: close',
  ];
  socket.end(`${headers.join('\r\n')}\r\n\r\n${body}`);
  // After a timeout the parser still works, so the rest of the refused request would be executed.
  if (failure.code === 'request_timeout') {
    socket.pause().destroySoon();
  }
}

/**
 * Whether a client has sent nothing on this socket yet. Such a socket must get no error response: a
 * browser or proxy that connected in advance would take it for the response to its first request.
 * The bytes of a TLS handshake do not count.
 */
const isUnused = ({ bytesRead }: Socket): boolean => bytesRead === 0;

/**
 * Whether a response has begun, so that a second one would corrupt it. Node checks the same
 * internal field.
 */
function isResponding(socket: Socket): boolean {
  const { _httpMessage: response } = socket as { readonly _httpMessage?: ServerResponse | null };
  return response?.headersSent === true;
}
