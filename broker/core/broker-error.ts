import { type ErrorCode, errorCatalogue } from '../../proto/error-catalogue.ts';

interface BrokerErrorOptions {
  /** A full sentence that explains this occurrence of the error. The client may see it. */
  readonly detail?: string | undefined;
  readonly retryAfterMs?: number | undefined;
  readonly cause?: unknown;
}

/** An operating error with a code from the error catalogue. For broken invariants, use `assert`. */
export class BrokerError extends Error {
  readonly code: ErrorCode;
  readonly detail: string | undefined;
  readonly retryAfterMs: number | undefined;

  constructor(code: ErrorCode, options: BrokerErrorOptions = {}) {
    super(
      options.detail ?? errorCatalogue[code].sentence,
      options.cause === undefined ? {} : { cause: options.cause },
    );
    this.name = 'BrokerError';
    this.code = code;
    this.detail = options.detail;
    this.retryAfterMs = options.retryAfterMs;
  }
}
