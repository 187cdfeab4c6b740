import { ChasquiError } from '../chasqui-error.ts';

export interface Backoff {
  /** The first retry delay, in ms. */
  readonly baseMs: number;
  /** The delay doubles after each failure, up to this many ms. */
  readonly maxMs: number;
}

/**
 * The wait after failure number `failures` (from 1). It is shortened at random by up to half, so
 * clients do not retry together.
 */
export function backoffMs(
  backoff: Backoff,
  failures: number,
  random: () => number = Math.random,
): number {
  const whole = Math.min(backoff.maxMs, backoff.baseMs * 2 ** Math.min(failures - 1, 40));
  return Math.round(whole / 2 + (random() * whole) / 2);
}

/**
 * The longest delay while nodes respond, but cannot serve a call yet. An election takes only
 * seconds.
 */
const failoverMsMax = 2_000;

/** Shortens a backoff, so that a client finds a new leader soon after its election. */
export const duringFailover = ({ baseMs, maxMs }: Backoff): Backoff => ({
  baseMs,
  maxMs: Math.min(maxMs, Math.max(baseMs, failoverMsMax)),
});

/**
 * The longest delay between two tries of a heartbeat, an ack or another settlement during an
 * outage, whatever the backoff. A new leader waits only 2 s for the leases of running jobs, and
 * then delivers their messages again.
 */
export const leaseRetryMs = 500;

/** Returns the option `backoff`, if it is given. @throws ChasquiError `invalid_request` */
export function checkedBackoff(given: Backoff | null | undefined): Backoff | undefined {
  if (given === undefined || given === null) {
    return undefined;
  }
  const { baseMs, maxMs, ...others } = given;
  if (baseMs >= 0 && maxMs >= 0 && Object.values(others).every((one) => one === undefined)) {
    return given;
  }
  throw new ChasquiError('invalid_request', {
    detail: 'The option "backoff" is wrong. Write backoff: { baseMs: 1000, maxMs: 300000 }.',
  });
}
