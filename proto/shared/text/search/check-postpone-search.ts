import { termsOf } from './search-term.ts';

const noError =
  'a rule sees no error. Search for what the failing messages share, such as json.customer:42 or name:resize. The command why prints that search. For moved dead letters, use cause:ID.';

/** The fields that only a failed or a leased message has, and why a rule cannot use each. */
const unknownToRules: ReadonlyMap<string, string> = new Map([
  ['error', noError],
  [
    'consumer',
    'a rule sees only waiting messages, which have no consumer. Search for what the jobs of that consumer share, or stop it.',
  ],
]);

/**
 * Says why some searches cannot be a rule of postponement. Undefined if they can. A rule tests a
 * message before its delivery. So a term about an attempt would never match, and its negation
 * always would.
 */
export function ruleSearchProblem(searches: readonly string[]): string | undefined {
  for (const { field = '', text } of searches.flatMap(termsOf)) {
    const reason = unknownToRules.get(field.toLowerCase());
    if (reason !== undefined) {
      return `Cannot postpone by ${text}, because ${reason}`;
    }
  }
  return undefined;
}

/** Warns that a rule reads `cause:` only from a message's headers. Empty without such a term. */
export function ruleSearchWarning(searches: readonly string[]): string {
  const term = searches.flatMap(termsOf).find(({ field }) => field?.toLowerCase() === 'cause');
  if (term === undefined) {
    return '';
  }
  return `In a rule, ${term.text} sees only the errors of dead letters that were moved here, and not those of attempts that fail here.`;
}
