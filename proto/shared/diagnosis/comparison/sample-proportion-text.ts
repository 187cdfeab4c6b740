// The words for a share of compared messages. They say "all" only after a full count.

import { capitalized, formatCount } from '../format-text.ts';

/** The number of compared messages, and whether no others exist. */
export interface SampleSize {
  readonly of: number;
  readonly isAll: boolean;
}

export type SampleShare = SampleSize & { readonly having: number };

export const sampleSizeText = ({ of, isAll }: SampleSize): string =>
  `${formatCount(of)}${isAll ? '' : ' sampled'}`;

export const failuresText = (failed: SampleSize): string =>
  `${sampleSizeText(failed)} failure${failed.of === 1 ? '' : 's'}`;

const nouns = { failed: '', ready: ' waiting messages', leased: ' running jobs' };
export type SampledState = keyof typeof nouns;

/** A count among the messages of a state. A sample of waiting messages gives a percentage. */
export function sampleShareText(share: SampleShare, state: SampledState): string {
  const { having, of, isAll } = share;
  if (having === 0 && state === 'ready') {
    return `none of the${isAll ? '' : ' sampled'}${nouns[state]}`;
  }
  if (isAll && having === of && of === 2 && state !== 'failed') {
    return `both${nouns[state]}`;
  }
  if (isAll && having === of && of > 1) {
    return `all ${formatCount(of)}${nouns[state]}`;
  }
  if (!isAll && state === 'ready') {
    return `${percentText(having / of)} of the${nouns[state]}`;
  }
  if (!isAll && state === 'failed') {
    return `${formatCount(having)} of ${failuresText(share)}`;
  }
  return `${formatCount(having)} of ${sampleSizeText(share)}${nouns[state]}`;
}

/** A share of a sample, which never claims to be all or none. */
export function percentText(share: number): string {
  if (share < 0.01) {
    return 'under 1%';
  }
  return share > 0.99 ? 'over 99%' : `${Math.round(100 * share)}%`;
}

/** Replaces the count of messages in a finding by a share, which a later count allows. */
export function withoutCount(
  sentence: string,
  share: Omit<SampleShare, 'isAll'>,
  state: 'failed' | 'ready',
): string {
  const { having, of } = share;
  const noun = state === 'failed' ? 'sampled failures' : 'waiting messages';
  const isWhole = having === of && state === 'failed';
  const words = isWhole ? `all ${noun}` : `${percentText(having / of)} of the ${noun}`;

  // The count of a sample begins with the words of a full count, so it is tried first.
  for (const isAll of [false, true]) {
    const count = sampleShareText({ having, of, isAll }, state);
    if (sentence.startsWith(`${capitalized(count)} `)) {
      const rest = sentence.slice(count.length).replace(/^ has /, ' have ');
      return capitalized(words) + rest.replace(/^ lacks /, ' lack ');
    }
  }
  return sentence.replace(
    `They are ${sampleShareText({ having, of, isAll: true }, state)}`,
    `They were ${words}`,
  );
}
