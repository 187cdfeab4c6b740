// The words for the sends that a queue or topic has ignored because of their dedup ids.

import type { Duplicates } from '../../proto/http/common-schemas.ts';
import { clockText, commaCountText, thousandsText } from './number-text.ts';

/** The value of the line `duplicates` in `info`. */
export const duplicatesText = ({ count, since }: Duplicates): string =>
  `${thousandsText(count)} ignored since ${clockText(since)}`;

/** The sentence below a verdict. */
export const duplicatesSentence = ({ count, since }: Duplicates): string =>
  `Ignored ${commaCountText(count, 'send')} with a duplicate dedup id since ${clockText(since)}.`;
