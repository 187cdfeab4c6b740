import { type ErrorCode, loginDetails } from '../../../proto/error-catalogue.ts';
import type { ChasquiError } from '../chasqui-error.ts';

export interface RetryRule {
  /**
   * Whether the failed call took effect. After `maybe`, only idempotent calls are retried, with the
   * same key or sequence numbers.
   */
  readonly done: 'no' | 'maybe';
  /**
   * When to retry.
   *
   * `elsewhere`: at once at another node, and after a delay when all were tried. The node may be
   * cut off from the others, so other calls prefer those too.
   *
   * `others`: at once at another node, but the error is final when all nodes agree.
   *
   * `later`: after a delay, because the whole cluster is affected.
   *
   * `retryAfter`: only if the node names a delay. Otherwise a person has to free space first.
   */
  readonly again: 'elsewhere' | 'others' | 'later' | 'retryAfter';
  /** Whether the client avoids the node for a while after this error. */
  readonly avoidsNode?: true;
}

/** The error of one try and its retry rule. */
export interface AttemptFailure {
  readonly error: ChasquiError;
  /** When and where the failed call may be retried. Undefined if no retry can help. */
  readonly rule: RetryRule | undefined;
}

/** The retry rule for each error code. Other codes are final. */
export const retryRules: Readonly<Partial<Record<ErrorCode, RetryRule>>> = {
  shutting_down: { done: 'no', again: 'elsewhere', avoidsNode: true },
  catalog_unavailable: { done: 'no', again: 'elsewhere' },
  storage_failed: { done: 'no', again: 'others', avoidsNode: true },
  // A lagging node that does not know a new session yet gives the same error as for an ended
  // session.
  invalid_token: { done: 'no', again: 'others' },
  invalid_refresh_token: { done: 'no', again: 'others' },
  partition_unavailable: { done: 'no', again: 'elsewhere' },
  not_enough_replicas: { done: 'no', again: 'elsewhere' },
  too_many_requests: { done: 'no', again: 'later' },
  sequence_early: { done: 'no', again: 'later' },
  request_timeout: { done: 'no', again: 'later' },
  limit_reached: { done: 'no', again: 'retryAfter' },
  storage_full: { done: 'no', again: 'retryAfter' },
  outcome_unknown: { done: 'maybe', again: 'elsewhere' },
  timed_out: { done: 'maybe', again: 'elsewhere' },
  unreachable: { done: 'maybe', again: 'elsewhere' },
};

/**
 * Decides how to retry after a node did not respond: at another node, avoiding this one for a
 * while. If the request left this machine (`wasSent`), it may have taken effect.
 */
export const lostResponseRule = (wasSent: boolean): RetryRule => ({
  done: wasSent ? 'maybe' : 'no',
  again: 'elsewhere',
  avoidsNode: true,
});

/** Whether the nodes do not agree on whether the call's token has expired. */
export const isExpiryInDoubt = (error: unknown): boolean =>
  (error as ChasquiError | undefined)?.detail === loginDetails.expiryInDoubt;

/** Whether the call had no effect and may succeed unchanged a little later. */
export function isTemporaryRefusal({ code, retryAfterMs }: ChasquiError): boolean {
  const rule = retryRules[code];
  if (rule?.done !== 'no') {
    return false;
  }
  return rule.again === 'elsewhere' || rule.again === 'later' || retryAfterMs !== undefined;
}

/** Whether another node may succeed where a node gave this error. */
export const mayWorkOnOtherNode = ({ code }: ChasquiError): boolean =>
  retryRules[code]?.again === 'elsewhere';

/** Whether a call that failed with this error may still have taken effect. */
export const mayHaveHappened = ({ code }: ChasquiError): boolean =>
  retryRules[code]?.done === 'maybe';
