import { limits } from '../../../proto/limits.ts';
import { causeIdOf } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { runAllSteps } from '../../../proto/shared/stepwise-work.ts';
import { decimalOf } from '../../../proto/shared/text/decimal.ts';
import { jobNameHeader } from '../../../proto/shared/text/job-name-header.ts';
import { parseByteSize } from '../../../proto/shared/text/parse-size.ts';
import { parseTimeOrAge } from '../../../proto/shared/text/parse-time.ts';
import {
  decodeExactName,
  guessJsonTerm,
  jsonPathOf,
  type ParsedTerm,
  pathStepsOf,
  termsOf,
} from '../../../proto/shared/text/search/search-term.ts';
import { BrokerError } from '../broker-error.ts';
import { addressMatcher } from '../routing/address-matcher.ts';
import { withoutPrivatePrefix } from '../routing/topic-filter.ts';
import { errorMatcher } from './error-matcher.ts';
import { jsonMatcher } from './json-matcher.ts';
import {
  deadLetterFact,
  type SearchedMessage,
  type SearchInSteps,
  type SearchPredicate,
  type SearchRules,
} from './search-predicate-types.ts';
import { numberMatcher, rangeMatcher, textMatcher, type WholeTerm } from './value-matchers.ts';
import { wordMatcher } from './word-matcher.ts';

/**
 * Compiles a search. A message must match every term, and `!` negates a term.
 * `docs/search.md#write-a-search` lists the terms. A node runs the steps of each matcher
 * with a `Pace`.
 *
 * @throws BrokerError `invalid_search`, with the position
 */
export function parseSearchInSteps(
  text: string,
  now: number,
  rules: SearchRules = {},
): SearchInSteps {
  const terms = termsOf(text).map((term, index) => checked(term, index, text));
  const tests = terms.flatMap((term) => {
    if (term.field === undefined) {
      return [];
    }
    const test = fieldTest(term, term.field, now, rules);
    if (typeof test === 'string') {
      throw wrong(term.at, test);
    }
    return { test, isInverse: term.isInverse };
  });
  const words = terms.filter(({ field }) => field === undefined);
  if (words.length > 0) {
    tests.push({ test: wordMatcher(words, rules), isInverse: false });
  }
  return function* (searched) {
    let isMatch: true | undefined = true;
    for (const [index, { test, isInverse }] of tests.entries()) {
      if (index > 0) {
        yield;
      }
      const outcome = test(searched);
      const fits = typeof outcome === 'boolean' ? outcome : yield* outcome;
      if (fits === isInverse) {
        return false;
      }
      if (fits === undefined) {
        isMatch = undefined;
      }
    }
    return isMatch;
  };
}

/**
 * Like `parseSearchInSteps`, but each matcher runs to its end. That can take seconds for a message
 * of several MB.
 */
export function parseSearch(text: string, now: number): SearchPredicate {
  const search = parseSearchInSteps(text, now);
  return (searched) => runAllSteps(search(searched)) === true;
}

function checked(term: ParsedTerm, index: number, search: string): WholeTerm {
  if (index >= limits.searchTermsMax) {
    throw wrong(term.at, `a search has at most ${limits.searchTermsMax} terms.`);
  }
  if (term.value !== undefined) {
    return { ...term, value: term.value };
  }
  const end = term.at + term.text.replace(/""$/, '').length;
  const problem =
    search[end] === '"'
      ? 'a quotation mark is not closed, the quoted text is empty, or no space follows it.'
      : 'something to look for is missing.';
  const isOwnField =
    term.field !== undefined && builderOf(term.field) !== undefined && !jsonPathOf(term.field);
  throw wrong(end, `${problem}${isOwnField ? '' : suggestion(search.slice(term.at))}`);
}

function suggestion(typed: string): string {
  const meant = guessJsonTerm(typed);
  return meant === undefined ? '' : ` For a field of the payload, write ${meant}`;
}

/**
 * Builds the error for an invalid search. The position `at` counts from 0, and the error text
 * counts from 1.
 */
function wrong(at: number, what: string): BrokerError {
  return new BrokerError('invalid_search', { detail: `At character ${at + 1}: ${what}` });
}

/** Builds the test for a term, or returns what is wrong with the term's value. */
type MatcherBuilder = (
  term: WholeTerm,
  now: number,
  rules: SearchRules,
) => SearchPredicate | SearchInSteps | string;

function fieldTest(
  term: WholeTerm,
  field: string,
  now: number,
  rules: SearchRules,
): ReturnType<MatcherBuilder> {
  const build = builderOf(field);
  if (build !== undefined) {
    return build(term, now, rules);
  }
  if (/^exact\./i.test(field)) {
    return `there is no ${field}. After exact. comes json, key, address or header.`;
  }
  return `there is no ${field}. Put text with a colon in quotation marks.${suggestion(term.text)}`;
}

function builderOf(field: string): MatcherBuilder | undefined {
  const isExact = /^exact\./i.test(field);
  const plainField = isExact ? field.slice('exact.'.length) : field;
  const path = pathStepsOf(plainField, isExact);
  if (path !== undefined) {
    return (term) => jsonMatcher(path, term, isExact);
  }
  const name = plainField.toLowerCase();
  const header = /^header\.(.+)/.exec(name)?.[1];
  if (header !== undefined) {
    return byHeader(isExact ? decodeExactName(header).toLowerCase() : header);
  }
  return (isExact ? exactBuilders : builders).get(name);
}

const byText =
  (read: (searched: SearchedMessage) => string | null | undefined): MatcherBuilder =>
  (term) => {
    const fits = textMatcher(term);
    return (searched) => fits(read(searched) ?? '');
  };

const byNumber =
  (read: (searched: SearchedMessage) => number | undefined): MatcherBuilder =>
  (term) => {
    const fits = rangeMatcher(term.value) ?? numberMatcher(term.value);
    if (fits === undefined) {
      return `${term.value} is not a number, a comparison such as >2, or a range such as 2..5.${suggestion(term.text)}`;
    }
    return (searched) => fits(String(read(searched) ?? 'unknown'));
  };

const bySize: MatcherBuilder = (term) => {
  const bytesOf = (operand: string) => decimalOf(String(parseByteSize(operand)));
  const fits = rangeMatcher(term.value, bytesOf) ?? numberMatcher(term.value, bytesOf);
  if (fits !== undefined) {
    return ({ message }) => fits(String(message.payload?.length ?? 0));
  }
  return `${term.value} is not a size such as 500, >64KiB or 1KiB..2MiB.${suggestion(term.text)}`;
};

/** Header names ignore case, as in HTTP. */
const byHeader =
  (header: string): MatcherBuilder =>
  (term) => {
    const fits = textMatcher(term);
    return ({ message }) =>
      (message.headers ?? []).some(
        ({ name, value }) => name?.toLowerCase() === header && fits(value ?? ''),
      );
  };

const byTime =
  (fits: (timestamp: number, time: number) => boolean): MatcherBuilder =>
  ({ value }, now) => {
    const time = parseTimeOrAge(value, now);
    if (time !== undefined) {
      return ({ timestamp }) => fits(timestamp, time);
    }
    return `${value} is not a time. Write 2030-01-31T12:00:00Z, 2030-01-31, or 2h for two hours ago.`;
  };

const byAddress: MatcherBuilder = ({ value }) => {
  const fits = addressMatcher(value);
  if (fits === undefined) {
    return `${value} is not an address filter such as orders/*/created.`;
  }
  return ({ message: { address } }) => Boolean(address) && fits(address!);
};

const byError: MatcherBuilder = (term, _now, rules) => errorMatcher(term, rules);

/**
 * The messages whose error has left the history have the cause of the empty text. A moved dead
 * letter keeps its cause.
 */
const byCause: MatcherBuilder = ({ value }) => {
  if (!/^[\da-f]{8}$/.test(value)) {
    return `${value} is not the id of a cause, which \`why\` prints. To find a text, write error:TEXT`;
  }
  return (searched) => {
    const { reason, error } = searched;
    const text =
      error || reason || deadLetterFact(searched, 'error') || deadLetterFact(searched, 'reason');
    return causeIdOf(text) === value;
  };
};

const byKey = byText(({ message }) => message.key);

/** The fields that may follow `exact.`, beside JSON fields and headers. */
const exactBuilders: ReadonlyMap<string, MatcherBuilder> = new Map([
  ['key', byKey],
  ['address', byText(({ message }) => withoutPrivatePrefix(message.address ?? ''))],
]);

const builders: ReadonlyMap<string, MatcherBuilder> = new Map([
  ['name', byHeader(jobNameHeader)],
  ['key', byKey],
  ['address', byAddress],
  ['sender', byText(({ message }) => message.publishedBy)],
  ['dedup', byText(({ message }) => message.dedupId)],
  ['consumer', byText(({ consumer }) => consumer)],
  ['priority', byNumber(({ message }) => message.lane ?? 0)],
  ['attempts', byNumber(({ attempts }) => attempts)],
  ['size', bySize],
  ['error', byError],
  ['cause', byCause],
  ['after', byTime((timestamp, time) => timestamp >= time)],
  ['before', byTime((timestamp, time) => timestamp < time)],
]);
