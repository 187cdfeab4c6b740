// The words for things that a user may not see. They are counted, and never called "none".
import { commaCountText } from './number-text.ts';

/** The number of things that the user may not see. A node cannot always count MQTT clients. */
export type HiddenCount = number | 'unknown';

/** Counts by noun, such as `{ subscription: 2 }`. */
type Counts = Readonly<Record<string, number | undefined>>;

/** Formats the counts above zero: `2 subscriptions and 1 MQTT client`. */
export const countsText = (counts: Counts): string =>
  Object.entries(counts)
    .flatMap(([noun, count]) => (count ? commaCountText(count, noun) : []))
    .join(' and ');

/** Formats hidden things: `2 queues that you may not see`. Empty if there are none. */
export function hiddenText(counts: Counts): string {
  const text = countsText(counts);
  return text && `${text} that you may not see`;
}

/** The sentence about the rows that a list leaves out. Empty if none are known. */
export function unlistedText(noun: string, hidden: HiddenCount): string {
  if (hidden === 'unknown' || hidden === 0) {
    return '';
  }
  return `${commaCountText(hidden, noun)} ${hidden === 1 ? 'is' : 'are'} hidden from you.`;
}
