import { type ErrorCode, errorCatalogue, isErrorCode } from '../../proto/error-catalogue.ts';
import type { ItemError, Problem } from '../../proto/http/common-schemas.ts';
import { issuesText } from '../../proto/shared/text/pattern-descriptions.ts';

export interface ChasquiErrorOptions {
  /** A full sentence about this particular failure. */
  readonly detail?: string | undefined;
  readonly about?: string | undefined;
  /** The HTTP status of the response, if it differs from the usual status of the code. */
  readonly status?: number | undefined;
  readonly requestId?: string | undefined;
  readonly retryAfterMs?: number | undefined;
  readonly issues?: readonly Issue[] | undefined;
  readonly results?: readonly unknown[] | undefined;
  readonly cause?: unknown;
}

/** An invalid field. `path` is a JSON pointer into the request. */
export interface Issue {
  readonly path: string;
  readonly message: string;
}

/**
 * The error type of the SDK. Most codes come from a node. The client adds `unreachable` (no node
 * could be reached), `timed_out` (no response before the deadline) and `outcome_unknown` (the
 * response was lost, so the call may have taken effect).
 */
export class ChasquiError extends Error {
  static {
    shareInstanceOf(ChasquiError, 'chasqui.ChasquiError');
  }

  /** A stable error code. docs/codes.md#errors lists them. */
  readonly code: ErrorCode;
  /** HTTP status of the response. Without a response, the usual status of the code. */
  readonly status: number;
  /** A sentence about this specific case, if there is one. */
  readonly detail: string | undefined;
  /**
   * The request that failed (`POST /v1/queues/orders/receive`) or the destination of the message
   * (`queue orders`).
   */
  readonly about: string | undefined;
  /** The request's id. Search the node's log for it. */
  readonly requestId: string | undefined;
  /** Whether the same call may succeed later. */
  readonly retryable: boolean;
  /** How long the node asked to wait before a retry, in ms. */
  readonly retryAfterMs: number | undefined;
  /** The invalid fields, if the code is `invalid_request`. */
  readonly issues: readonly Issue[];
  /** The result of each item, in order, if a batch call failed. */
  readonly results: readonly unknown[] | undefined;

  constructor(code: ErrorCode, options: ChasquiErrorOptions = {}) {
    super(
      options.detail ?? sentenceOf(code, options),
      options.cause === undefined ? {} : { cause: options.cause },
    );
    this.name = 'ChasquiError';
    this.code = code;
    this.status = options.status ?? errorCatalogue[code].status;
    this.detail = options.detail;
    this.about = options.about;
    this.requestId = options.requestId;
    this.retryable = errorCatalogue[code].retryable;
    this.retryAfterMs = options.retryAfterMs;
    this.issues = options.issues ?? [];
    this.results = options.results;
  }
}

/** Makes `instanceof` accept the instances of this class from another copy of the package. */
export function shareInstanceOf(type: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(name);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: object, value: unknown) {
      // A subclass inherits this method, and must still accept only its own instances.
      if (this !== type) {
        return Function.prototype[Symbol.hasInstance].call(this, value);
      }
      try {
        return brand in Object(value);
      } catch {
        return false; // A proxy may throw.
      }
    },
  });
}

/**
 * The message of an error without a detail: the code's sentence, followed by the invalid fields.
 */
function sentenceOf(code: ErrorCode, { issues = [] }: ChasquiErrorOptions): string {
  return errorCatalogue[code].sentence + issuesText(issues);
}

export function closedError(): ChasquiError {
  return new ChasquiError('unreachable', { detail: 'This client is closed.' });
}

/** The error of a call whose queue, topic, subscription or schedule has no name. */
export function missingNameError(): ChasquiError {
  const detail =
    'The name is undefined or null. If it comes from an environment variable, set that variable.';
  return new ChasquiError('invalid_name', { detail });
}

/** Converts a node's HTTP error response to the SDK's error type. */
export function errorOfProblem(status: number, body: Problem, about: string): ChasquiError {
  const { code, ...options } = withKnownCode(body.code, body.detail, () => codeOfLaterNode(status));
  return new ChasquiError(code, {
    ...options,
    status,
    about,
    requestId: body.requestId,
    // The Retry-After header is ignored. Every temporary refusal has one for other clients, and it
    // has only whole seconds.
    retryAfterMs: body.retryAfterMs,
    issues: body.issues,
    results: body.results,
  });
}

/**
 * Whether the body is an error from a Chasqui node. Proxies and other servers use other formats.
 */
export function isProblem(body: unknown): body is Problem {
  const { code, type } = Object(body) as Partial<Problem>;
  return typeof code === 'string' && (isErrorCode(code) || typeof type === 'string');
}

/** Converts the error of one item in a batch response to the SDK's error type. */
export function errorOfItem(error: ItemError, about?: string, requestId?: string): ChasquiError {
  const { retryAfterMs } = error;
  const later = () => (retryAfterMs === undefined ? 'invalid_request' : 'outcome_unknown');
  const { code, detail } = withKnownCode(error.code, error.detail, later);
  return new ChasquiError(code, { detail, about, requestId, retryAfterMs });
}

/**
 * Keeps an error code that this client knows. Replaces an unknown one, from a newer node, with
 * `nearest()` and names the original in `detail`.
 */
function withKnownCode(
  code: string,
  detail: string | undefined,
  nearest: () => ErrorCode,
): { code: ErrorCode; detail?: string } {
  if (isErrorCode(code)) {
    return detail === undefined ? { code } : { code, detail };
  }
  const text = detail ?? 'This client does not know the code; it is older than the node.';
  return { code: nearest(), detail: `${code}: ${text}` };
}

/**
 * Guesses an error code from the HTTP status when a newer node sent an unknown code. A temporary
 * error must stay retryable, and an unknown code does not tell whether the call took effect.
 */
function codeOfLaterNode(status: number): ErrorCode {
  if (status === 429) {
    return 'too_many_requests';
  }
  if (status === 503) {
    return 'outcome_unknown';
  }
  return status >= 500 ? 'internal' : 'invalid_request';
}
