// A temporary nack can hold back delivery, so that a worker can pass on a `Retry-After`.

/** The messages that a nack holds: all of its queue or subscription, or those of its key. */
export const holdScopes = ['queue', 'key'] as const;
export type HoldScope = (typeof holdScopes)[number];

/** The reasons why a nack has held nothing, with their explanations for the developer. */
export const notHeldReasons = {
  no_option: 'Its owner must set the option maxHoldMs (--max-hold).',
  no_delay: 'A hold needs a delayMs above 0.',
  no_key: 'To hold a key, the message needs one, and delivery must be ordered or fair by key.',
  too_many_keys: 'Too many keys are held already.',
  half_life: 'Too many messages are about to expire.',
} as const;
export type NotHeldReason = keyof typeof notHeldReasons;

/** The fields of a nack's result that report on its hold. */
export interface HoldResult {
  readonly heldMs?: number;
  readonly notHeld?: NotHeldReason;
}
