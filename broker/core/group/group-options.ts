import type { IGroupOptions } from '../../../proto/log-messages.ts';
import { decodeOptions, groupOptions, type OptionValues, withDefaults } from '../../../proto/options.ts';

const { expiredTo: _expiredTo, overflow: _overflow, ...storedByName } = groupOptions;

/** The options of a queue or subscription as the log stores them. */
export interface GroupOptions extends OptionValues<typeof storedByName> {
  /** Whether expired messages become dead letters instead of being deleted. */
  readonly deadOnExpiry: boolean;
  /** Whether a full queue drops its oldest messages instead of refusing new ones. Subscriptions always drop. */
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
