// The words and numbers that the sentences of several causes share.

import type { WebhookStop } from './groups/health-facts.ts';

/** The error of a webhook's request that has timed out. */
export const webhookTimeoutText = 'no answer in time';

const reasonWords = new Map([
  ['attempts_exhausted', 'no attempts left'],
  ['lease_expired', 'the lease ran out'],
  ['taken_back', 'taken back from a worker'],
  ['nacked', 'nacked without an error'],
  ['rejected', 'rejected without a reason'],
]);

/**
 * A consumer's error without its full stop. If there was none, the broker's code for the failure is
 * put in words.
 */
export const errorPhrase = (error: string): string =>
  reasonWords.get(error) ?? error.replace(/\.$/, '');

export const instantOf = (ms: number): string => new Date(ms).toISOString();

export const msOf = (instant: string): number => Date.parse(instant);

export const formatCount = (value: number): string =>
  String(value).replace(/\B(?=(\d{3})+$)/g, ',');

export const formatRate = (perSecond: number): string =>
  `${perSecond < 10 ? Number(perSecond.toFixed(1)) : formatCount(Math.round(perSecond))}/s`;

const unitSeconds = Object.entries({ d: 86_400, h: 3_600, m: 60 });

export function formatAge(ms: number): string {
  const seconds = Math.max(0, ms / 1000);
  const [unit, size] = unitSeconds.find(([, size]) => seconds >= size) ?? ['s', 1];
  return `${Math.floor(seconds / size)}${unit}`;
}

/** A waiting time or run time in one unit: `30ms`, `1.5s`, `25s`, `6m`. */
export function formatRunTime(ms: number): string {
  if (ms < 1_000) {
    return `${Math.round(ms)}ms`;
  }
  if (ms < 10_000) {
    return `${Math.round(ms / 100) / 10}s`;
  }
  return ms < 120_000 ? `${Math.round(ms / 1_000)}s` : formatAge(ms);
}

/** Explains a stopped webhook and names the fix, as the end of a sentence. */
export function webhookStopText({ owner, setBy, endedToken }: WebhookStop): string {
  if (setBy === undefined) {
    return `the owner ${owner} is disabled or may not read the messages.`;
  }
  const cause = endedToken
    ? ' with a token that was deleted or has expired'
    : ', and is disabled or has lost the permission';
  return `${setBy} set its URL${cause}. Check the URL, and set it again with --webhook.`;
}

/**
 * Explains a full quota. `largest` describes its largest part. With `dropped`, the quota pays for a
 * `$share` group.
 */
export function fullQuotaText(user: string, largest: string, dropped?: number): string {
  if (dropped !== undefined) {
    return `Full quota: ${user} is charged for this group, and the quotas of all members are full. It drops its oldest messages: ${dropped} so far.`;
  }
  return `Full quota: the queues and topics of ${user} take no new messages. Largest part: ${largest}.`;
}

/** Counts dead letters. `movedTo` is the queue that they have moved to. */
export const deadLetterCountText = (dead: number, movedTo?: string): string =>
  `${formatCount(dead)} dead letter${dead === 1 ? '' : 's'}${movedTo ? ` moved to ${movedTo}` : ''}`;

/** Counts the messages of one error in one queue or subscription. */
export function failedCountText(
  retrying: number,
  dead: number,
  isSampled: boolean,
  movedTo?: string,
): string {
  if (retrying + dead === 0) {
    return 'Recent attempts failed. No message is waiting for a retry.';
  }
  const amounts = [
    retrying > 0 && `${formatCount(retrying)} waiting for a retry`,
    dead > 0 && deadLetterCountText(dead, movedTo),
  ];
  return `${isSampled ? 'About ' : ''}${amounts.filter(Boolean).join(', ')}.`;
}

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

const quotedOrFullStop = /"(?:\\.|[^"\\])*"|\. /g;

/** Splits a text after its first sentence. A full stop in a quoted value ends none. */
export function splitFirstSentence(text: string): [first: string, rest: string] {
  const end = [...text.matchAll(quotedOrFullStop)].find(([found]) => found === '. ')?.index;
  return end === undefined ? [text, ''] : [text.slice(0, end + 1), text.slice(end + 2)];
}

/** A message key as the subject of a sentence. It is absent for a caller who may not see it. */
export const keyWords = ({ key }: { readonly key?: string | undefined }): string =>
  key ? `Key "${key}"` : 'A key';
