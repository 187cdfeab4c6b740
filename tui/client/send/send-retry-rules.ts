import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { isTemporaryRefusal, mayHaveHappened } from '../transport/retry-rules.ts';

/** A message whose try has failed. */
interface Tried {
  readonly route: { readonly isTopic: boolean };
  /** Whether an earlier try may have been stored, or may still arrive. */
  readonly isUncertain: boolean;
}

/**
 * The next step for a message: a retry with the same sequence number, one with a new number, or its
 * final error.
 */
type RetryDecision = 'repeat' | 'renumber' | ChasquiError;

const numberLost: ReadonlySet<ErrorCode> = new Set([
  'unknown_producer',
  'sequence_stale',
  'sequence_gap',
]);
/** Refusals that depend only on the message, so every try gets them. */
const inherent: ReadonlySet<ErrorCode> = new Set([
  'payload_too_large',
  'invalid_options',
  'invalid_address',
]);
const spoiling: ReadonlySet<ErrorCode> = new Set([
  'invalid_json',
  'invalid_request',
  'invalid_name',
  'payload_too_large',
  'batch_too_large',
  'body_too_large',
]);

/** Decides what follows a message's error. `msLeft` is the time until the message times out. */
export function decideRetry(item: Tried, error: ChasquiError, msLeft: number): RetryDecision {
  const inTime = (error.retryAfterMs ?? 0) < msLeft;
  if (inTime && (mayHaveHappened(error) || isTemporaryRefusal(error))) {
    return 'repeat';
  }
  if (item.isUncertain && !inherent.has(error.code)) {
    return unknownOutcomeError(error);
  }
  if (inTime && (isSequenceLost(error) || isRouteStale(item, error))) {
    return 'renumber';
  }

  // The numbers are the SDK's own business. With more time, it would have mended them.
  return error.code === 'sequence_early' || isSequenceLost(error) ? waitedTooLongError() : error;
}

/** Whether a sequence number does not fit the broker's state for its producer. */
export function isSequenceLost({ code }: ChasquiError): boolean {
  return numberLost.has(code);
}

/**
 * Whether a publish failed because its topic was deleted or recreated, so its cached partitions are
 * stale.
 */
export function isRouteStale({ route }: Tried, { code }: ChasquiError): boolean {
  return route.isTopic && code === 'topic_not_found';
}

/** Whether one bad message may have failed the whole request. */
export function mayFailWholeBatch(error: unknown): boolean {
  return error instanceof ChasquiError && spoiling.has(error.code);
}

/** Whether a proxy has refused a packed batch for its media type. */
export function refusesPacked(error: unknown): boolean {
  return error instanceof ChasquiError && error.status === 415;
}

/** Whether the final error of a request says that the node had no time for it. */
export function suggestsOverload(error: unknown): boolean {
  return (
    isOutcomeUnknown(error) || (error instanceof ChasquiError && error.code === 'too_many_requests')
  );
}

export function isOutcomeUnknown(error: unknown): error is ChasquiError {
  return error instanceof ChasquiError && error.code === 'outcome_unknown';
}

export function unknownOutcomeError(cause: unknown): ChasquiError {
  const why = cause instanceof Error ? cause.message : String(cause);
  return new ChasquiError('outcome_unknown', {
    detail: `An answer was lost, so it may have been accepted (${why})`,
    cause,
  });
}

export function waitedTooLongError(): ChasquiError {
  return new ChasquiError('timed_out', { detail: 'The message waited too long and was not sent.' });
}

/** The error of a send that has timed out. `cause` is the last error that its lane has met. */
export function notConfirmedError(
  { sent }: { readonly sent: boolean },
  timeoutMs: number,
  cause?: Error,
): ChasquiError {
  const detail = `Not confirmed within ${timeoutMs} ms${cause === undefined ? '.' : ` (${cause.message})`}`;
  return new ChasquiError(sent ? 'outcome_unknown' : 'timed_out', { detail, cause });
}
