// The three kinds of access to a queue or subscription, which its options `private` and `shared`
// select.
import type { ValuesByName } from './format-option-values.ts';

/** A short description of each kind of access to a queue or subscription. */
export const accessMeanings = {
  'not shared': 'only owner, admins and grantees consume',
  shared: 'every user may consume',
  private: 'only owner, admins and grantees see or use it',
} as const;

export type GroupAccess = keyof typeof accessMeanings;

/**
 * Returns the access that these options give. An older node has no option `shared`, and shares
 * all that is not private.
 */
export function accessOf(options: ValuesByName): GroupAccess {
  if (options.private) {
    return 'private';
  }
  return options.shared === false ? 'not shared' : 'shared';
}

/** Leaves out the two options that `accessOf` sums up. */
export function withoutAccess(options: ValuesByName): ValuesByName {
  const { private: _private, shared: _shared, ...others } = options;
  return others;
}
