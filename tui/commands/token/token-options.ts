import { limits } from '../../../proto/limits.ts';
import { rightOptions } from '../grant/right-options.ts';
import { duration, text } from '../option.ts';

/** Options for the scope and the lifetime of a token. */
export const tokenOptions = {
  for: text('pattern', 'Names of queues, topics and subscriptions: one, or how they begin and *; default all'),
  ...rightOptions,
  expires: duration('So long it lives; default 90d', { min: 60_000, max: limits.serviceTokenMsMax }),
};
