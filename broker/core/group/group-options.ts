import type { IGroupOptions } from '../../../proto/log-messages.ts';
import { decodeOptions, groupOptions, type OptionValues, withDefaults } from '../../../proto/options.ts';

const { expiredTo: _expiredTo, overflow: _overflow, ...storedByName } = groupOptions;

/** The options of a queue or subscription as the log stores them. */
export interface GroupOptions extends OptionValues<typeof storedByName> {
  /** `expiredTo` is `dead`. */
  readonly deadOnExpiry: boolean;
  /** `overflow` is `drop-oldest`. Subscriptions always drop, whatever this says. */
  readonly dropOldest: boolean;
  /** Delivery is paused. Existing leases can still be settled. */
  readonly paused: boolean;
}

export function decodeGroupOptions(options: IGroupOptions | null | undefined): GroupOptions {
  return {
    ...decodeOptions(storedByName, options),
    deadOnExpiry: options?.deadOnExpiry ?? false,
    dropOldest: options?.dropOldest ?? false,
    paused: options?.paused ?? false,
  };
}

export const defaultGroupOptions: GroupOptions = decodeGroupOptions(withDefaults(storedByName));
