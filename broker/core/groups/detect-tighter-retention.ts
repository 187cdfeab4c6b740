// The rules by which a change of options deletes messages that a queue or subscription holds.
import type { GroupOptions } from './group-options.ts';

/** The options that decide when a queue or subscription deletes a message. */
export type RetentionOptions = Pick<
  GroupOptions,
  'ttlMs' | 'deadOnExpiry' | 'deadTtlMs' | 'deadTo' | 'maxLength' | 'maxBytes' | 'dropOldest'
>;

/** A message counts as deleted by a change if the new options end it within this time. */
export const soonMs = 60_000;

const never = Number.POSITIVE_INFINITY;

/** How long a dead letter is kept, in ms. Infinite if it stays, or moves to another queue. */
export const deadKeptMs = ({ deadTo, deadTtlMs }: RetentionOptions): number =>
  (deadTo === undefined && deadTtlMs) || never;

/** How long an expired message is kept as a dead letter, in ms. */
export const expiredKeptMs = (options: RetentionOptions): number =>
  options.deadOnExpiry ? deadKeptMs(options) : 0;

/** The three ways in which new options can delete more than the old ones. */
export type Tightening = Readonly<Record<'expiry' | 'deadExpiry' | 'size', boolean>>;

export function tighteningOf(
  before: RetentionOptions,
  after: RetentionOptions,
  isSubscription: boolean,
): Tightening {
  const isLower = (limitOf: (options: RetentionOptions) => number) =>
    limitOf(after) < limitOf(before);
  const dropLimit = (name: 'maxLength' | 'maxBytes') => (options: RetentionOptions) =>
    ((isSubscription || options.dropOldest) && options[name]) || never;
  const expiresEarlier = isLower(({ ttlMs }) => ttlMs || never) || isLower(expiredKeptMs);

  return {
    expiry: expiresEarlier && expiredKeptMs(after) <= soonMs,
    deadExpiry: isLower(deadKeptMs),
    size: isLower(dropLimit('maxLength')) || isLower(dropLimit('maxBytes')),
  };
}
