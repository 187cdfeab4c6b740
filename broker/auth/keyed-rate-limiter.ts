import { isIPv6 } from 'node:net';
import { BrokerError } from '../core/broker-error.ts';

const keysMax = 10_000;

export interface RateAllowance {
  /** The burst size of a rate limit: the number of uses allowed without a delay. */
  readonly atOnce: number;
  /** The refill interval of a rate limit: a caller regains one use each time it passes. */
  readonly recoveryMs: number;
  /** The error detail for a throttled caller. */
  readonly detail: string;
}

/**
 * A rate limiter with a separate allowance for each key. It remembers only the most recently used
 * keys.
 */
export class KeyedRateLimiter {
  readonly #clock: { now(): number };
  readonly #allowance: RateAllowance;
  /**
   * Rate limit key → the time when its full burst is available again, least recently used first.
   */
  readonly #forgottenAt = new Map<string, number>();

  constructor(clock: { now(): number }, allowance: RateAllowance) {
    this.#clock = clock;
    this.#allowance = allowance;
  }

  /** Throws `too_many_requests` while the key has used up its allowance. */
  check(key: string): void {
    const retryAfterMs = this.waitMs(key);
    if (retryAfterMs > 0) {
      throw new BrokerError('too_many_requests', { detail: this.#allowance.detail, retryAfterMs });
    }
  }

  /** Counts one use, or throws `too_many_requests`. */
  take(key: string): void {
    this.check(key);
    this.count(key);
  }

  /** The time until the rate limit allows this key again. Zero or less: now. */
  waitMs(key: string): number {
    const { atOnce, recoveryMs } = this.#allowance;
    return Math.round(
      (this.#forgottenAt.get(key) ?? 0) - this.#clock.now() - (atOnce - 1) * recoveryMs,
    );
  }

  count(key: string): void {
    const { recoveryMs } = this.#allowance;
    const forgottenAt = Math.max(this.#forgottenAt.get(key) ?? 0, this.#clock.now()) + recoveryMs;
    this.#forgottenAt.delete(key);
    this.#forgottenAt.set(key, forgottenAt);
    if (this.#forgottenAt.size > keysMax) {
      this.#forgottenAt.delete(this.#forgottenAt.keys().next().value as string);
    }
  }

  /** Takes back one counted use. */
  giveBack(key: string): void {
    const forgottenAt = this.#forgottenAt.get(key);
    if (forgottenAt !== undefined) {
      this.#forgottenAt.set(key, forgottenAt - this.#allowance.recoveryMs);
    }
  }

  forget(key: string): void {
    this.#forgottenAt.delete(key);
  }
}

/**
 * The key for throttling an address: the /64 network for IPv6, because one client owns all of it.
 * Otherwise the address.
 */
export function networkOf(address: string): string {
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address)?.[1];
  if (mapped !== undefined) {
    return mapped;
  }
  if (!isIPv6(address)) {
    return address;
  }
  const [head = '', tail] = address.split('::');
  const groups = head === '' ? [] : head.split(':');
  const after = tail === undefined || tail === '' ? [] : tail.split(':');
  const zeros =
    tail === undefined ? [] : Array.from({ length: 8 - groups.length - after.length }, () => '0');
  const network = [...groups, ...zeros, ...after].slice(0, 4);
  return network.map((group) => Number.parseInt(group, 16).toString(16)).join(':');
}
