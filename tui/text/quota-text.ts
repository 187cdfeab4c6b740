import { type QuotaName, quotaOptions, storedKinds } from '../../proto/quotas.ts';
import type { User } from '../client/client.ts';
import { bytesText } from './number-text.ts';

/** Whether a user has used all of a quota. */
export const isQuotaFull = (user: User, name: QuotaName): boolean =>
  (user.used?.[name] ?? 0) >= (user[name] ?? Number.POSITIVE_INFINITY);

/** Formats the use of a quota and its limit, if there is one: `3 of 10`. */
export function quotaUsageText(user: User, name: QuotaName): string {
  const format = quotaOptions[name].type === 'size' ? bytesText : String;
  const used = user.used?.[name];
  const limit = user[name];
  return `${used === undefined ? '?' : format(used)}${limit ? ` of ${format(limit)}` : ''}`;
}

/** Lists what fills a user's quota of bytes: `the retention: 1.0 GiB, most in the topic cam`. */
export function quotaBreakdownLines({ filledBy = [] }: User): string[] {
  return filledBy.map(
    ({ stored, bytes, kind, name }) =>
      `${storedKinds[stored].words}: ${bytesText(bytes)}, most in the ${kind} ${name}`,
  );
}
