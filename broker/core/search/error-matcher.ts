import {
  deadLetterFact,
  failureOf,
  type SearchedMessage,
  type SearchPredicate,
  type SearchRules,
} from './search-predicate-types.ts';
import type { WholeTerm } from './value-matchers.ts';

/**
 * Builds the matcher of an `error:` term. It finds its text anywhere in the error, so a closing `*`
 * adds nothing. `error:*` and `error:""` ask only whether the message has an error of its own.
 */
export function errorMatcher(
  { value, isQuoted, isInverse }: WholeTerm,
  { isUncorrected }: SearchRules,
): SearchPredicate {
  const wanted = (isQuoted ? value : value.replace(/\*$/, '')).toLowerCase();
  if (wanted === '') {
    return (searched) => (failureOf(searched).trim() === '') === (value === '');
  }

  const hasText = (failure: string) => failure.trim().toLowerCase().includes(wanted);
  if (isUncorrected) {
    return (searched) => hasText(failureOf(searched));
  }

  // A forgotten error may have had the text, so its message matches neither the term nor its
  // negation.
  return (searched) =>
    hasText(failureOf(searched)) ||
    hasText(`${deadLetterFact(searched, 'reason')} ${deadLetterFact(searched, 'error')}`) ||
    (isInverse && isErrorForgotten(searched));
}

/**
 * Whether a message has failed with an error that is no longer known. The error is forgotten when
 * the message is ready again, when it expires, and when the history is trimmed before its retry.
 */
function isErrorForgotten(searched: SearchedMessage): boolean {
  const { hasFailed, reason } = searched;
  if (hasFailed && (!reason || reason === 'expired')) {
    return !searched.error;
  }
  return (
    deadLetterFact(searched, 'reason') === 'expired' &&
    Number(deadLetterFact(searched, 'attempts')) > 0
  );
}
