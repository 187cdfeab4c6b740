// A negated term with a typo excludes nothing, and its search then selects too much. So the
// commands that change messages name such terms first.
import {
  type ParsedTerm,
  termsOf,
  withoutNegation,
} from '../../../proto/shared/text/search/search-term.ts';
import type { CallOptions, Matches } from '../../client/client.ts';
import { type GroupMessages, matchPages } from '../../client/internal.ts';
import { hasErrorCode } from '../has-error-code.ts';

/** The messages of a queue or subscription that a command selects by a search. */
export interface SearchedGroup extends Pick<Matches, 'state'> {
  readonly name: string;
  readonly search?: string | undefined;
}

/** Counts the matches of some terms. It may stop once it has found `enough`. */
type Count = (terms: readonly string[], enough?: number) => Promise<number>;

/**
 * Names the negated terms that exclude none of the messages which the terms without `!` select.
 * Undefined if there is no such term. It searches once for each negated term, until its first find.
 */
export async function ineffectiveTermsText(
  messages: GroupMessages,
  { name, state, search = '' }: SearchedGroup,
  call: CallOptions,
): Promise<string | undefined> {
  const count: Count = async (terms, enough = Number.POSITIVE_INFINITY) => {
    const read = messages.matches.idReader(name, { state, search: terms.join(' ') }, call);
    let found = 0;
    for await (const { ids } of matchPages(read)) {
      found += ids.length;
      if (found >= enough) {
        break;
      }
    }
    return found;
  };

  const ineffective = await ineffectiveTerms(termsOf(search), count).catch((error: unknown) => {
    // The command itself reports a wrong search, with the right position.
    if (hasErrorCode(error, 'invalid_search')) {
      return [];
    }
    throw error;
  });

  if (ineffective.length === 0) {
    return undefined;
  }
  return ineffective.length === 1
    ? `The term ${ineffective[0]} excludes no message.`
    : `The terms ${ineffective.join(' and ')} exclude no message.`;
}

async function ineffectiveTerms(terms: readonly ParsedTerm[], count: Count): Promise<string[]> {
  if (terms.some(({ value }) => value === undefined)) {
    return [];
  }
  const selecting = terms.filter(({ isInverse }) => !isInverse).map(({ text }) => text);

  const excludesAny = async (term: ParsedTerm) => {
    if ((await count([...selecting, withoutNegation(term)], 1)) > 0) {
      return true;
    }
    if (term.field?.toLowerCase() !== 'error') {
      return false;
    }
    // `!error:TEXT` also excludes the messages whose error is forgotten. No term finds them.
    const selected = await count(selecting);
    return (await count([...selecting, term.text], selected)) < selected;
  };

  const ineffective = new Set<string>();
  for (const term of terms.filter(({ isInverse }) => isInverse)) {
    if (!(await excludesAny(term))) {
      ineffective.add(term.text);
    }
  }
  return [...ineffective];
}
