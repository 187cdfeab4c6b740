// Keeps searches honest in a list with decoded payloads. A search reads the stored bytes, where it
// finds none of the decoded fields. So `!json.state:paid` would select the paid orders too, and the
// next key could delete them.
import {
  jsonPathOf,
  type ParsedTerm,
  termsOf,
} from '../../../proto/shared/text/search/search-term.ts';

export const notSearchedText = 'A search cannot see decoded fields.';
export const otherSearchText = 'Search by key or header.';

/** The start of a term with a field that no node knows. */
const refusedStart = '!decoded.';

const isJsonTerm = ({ field }: ParsedTerm): boolean =>
  jsonPathOf(field?.replace(/^exact\./i, '')) !== undefined;

/** Whether a search has a word or a `json.` term. */
export const searchesPayloads = (search: string): boolean =>
  termsOf(search).some((term) => term.field === undefined || isJsonTerm(term));

/** Makes each negated `json.` term invalid. The node then refuses every action on the matches. */
export function withNegationsRefused(search: string): string {
  return termsOf(search)
    .filter((term) => term.isInverse && isJsonTerm(term))
    .reduceRight((text, { at }) => text.slice(0, at) + refusedStart + text.slice(at + 1), search);
}

/** The error to show for a search that `withNegationsRefused` has changed. */
export function refusalOfSearch(search: string): Error | undefined {
  if (!termsOf(search).some(({ text }) => text.startsWith(refusedStart))) {
    return undefined;
  }
  return new Error(
    `${notSearchedText} A field after ! would match every decoded message. ${otherSearchText}`,
  );
}
