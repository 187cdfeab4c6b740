import { limits } from '../../../proto/limits.ts';
import type { IGroupOptions } from '../../../proto/log/protobuf-types.ts';
import {
  decodeOptions,
  groupOptions,
  type OptionValues,
  withDefaults,
} from '../../../proto/options.ts';

const {
  expiredTo: _expiredTo,
  overflow: _overflow,
  webhookHeaders: _headers,
  labels: _labels,
  shared: _shared,
  ...others
} = groupOptions;
const {
  webhook: _url,
  webhookSecret: _secret,
  webhookConcurrency: _concurrency,
  ...storedByName
} = others;

/** The target to which `broker/webhooks/` pushes the messages. The core only stores it. */
export interface Webhook {
  readonly url: string;
  readonly secret: string;
  readonly concurrency?: number;
  readonly headers?: { readonly name: string; readonly value: string }[];
  /** The user who set the URL. Absent if that happened below feature level 5. */
  readonly setBy?: string;
  /** The id of the token with which the URL was set. */
  readonly token?: string;
}

/** The most open requests of a webhook. 0 without a webhook. */
export const concurrencyOf = (webhook: Webhook | undefined): number =>
  webhook ? (webhook.concurrency ?? limits.webhookConcurrencyDefault) : 0;

/** The options of a queue or subscription as the log stores them. */
export interface GroupOptions extends OptionValues<typeof storedByName> {
  /** Whether expired messages become dead letters instead of being deleted. */
  readonly deadOnExpiry: boolean;
  /**
   * Whether a full queue drops its oldest messages instead of refusing new ones. Subscriptions
   * always drop.
   */
  readonly dropOldest: boolean;
  /** Delivery is paused. Existing leases can still be settled. */
  readonly paused: boolean;
  /**
   * The group is neither private nor shared: every user sees it and may send to it, but consuming
   * needs a grant. The log stores this instead of `shared`, so that older groups stay shared.
   */
  readonly restricted?: boolean;
  /** The labels as a JSON object. The core only stores them. */
  readonly labels?: string;
  readonly webhook?: Webhook;
  readonly deadRoute?: NonNullable<IGroupOptions['deadRoute']>;
  /** Nobody has chosen `maxAttempts`. Absent in groups from before feature level 6. */
  readonly hasDefaultAttempts?: boolean;
}

export function decodeGroupOptions(options: IGroupOptions | null | undefined): GroupOptions {
  const { url, secret, concurrency, setBy, token } = options?.webhook ?? {};
  const headers = options?.webhook?.headers?.map(({ name, value }) => ({
    name: name!,
    value: value!,
  }));
  const ifSet = {
    ...(concurrency && { concurrency }),
    ...(setBy && { setBy }),
    ...(token && { token }),
  };
  return {
    ...decodeOptions(storedByName, options),
    deadOnExpiry: options?.deadOnExpiry ?? false,
    dropOldest: options?.dropOldest ?? false,
    paused: options?.paused ?? false,
    ...(url && secret && { webhook: { url, secret, ...ifSet, ...(headers?.[0] && { headers }) } }),
    ...(options?.labels && { labels: options.labels }),
    ...(options?.deadTo && { deadRoute: { ...options.deadRoute } }),
    ...(options?.hasDefaultAttempts && { hasDefaultAttempts: true }),
    ...(options?.restricted && { restricted: true }),
  };
}

export const defaultGroupOptions: GroupOptions = decodeGroupOptions(withDefaults(storedByName));
