import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import { jsonInString } from '../../../proto/shared/text/json/json-in-base64.ts';
import {
  anyItem,
  exactTerm,
  type JsonStep,
  looseTerms,
  presenceTerm,
  rangeTerm,
  searchTerm,
} from '../../../proto/shared/text/search/search-term.ts';
import { parseSearch } from './parse-search.ts';

const seed = Number(process.env.SEED ?? 1);

/** Checks that each term of any message selects the messages that have this term, and no others. */
function checkTerms(
  messages: readonly { readonly message: IMessage; readonly terms: readonly string[] }[],
): void {
  for (const term of new Set(messages.flatMap(({ terms }) => terms))) {
    const hint = `${term}. Repeat with: SEED=${seed} npm test -- trait-terms`;
    assert.not.match(term, /[\p{C}\p{Zl}\p{Zp}]/u, hint);
    const search = parseSearch(term, 0);
    for (const { message, terms } of messages) {
      assert.is(search({ id: '1-1', timestamp: 0, message }), terms.includes(term), hint);
    }
  }
}

// The texts are few and short, so that the messages of one case often differ only in a type, a
// position or one character.
const oddUnits = [
  ...'aA01 .:"\\*%!<=#+$[\'\n\u001b\u2028\u202e\u00a0ñ😀',
  '%20',
  '%2A',
  '%u0041',
  '..',
  'null',
  'true',
];
const oddText = fc.string({ unit: fc.constantFrom(...oddUnits), maxLength: 2 });
const numberText = fc.constantFrom(
  '0',
  '-0',
  '1',
  '1.0',
  '10',
  '1e1',
  '0.5',
  '5E-1',
  '-1',
  '1e400',
  '1e-30',
);
const name = fc.oneof(fc.constantFrom('a', 'a', '*', '0', '', '\ud83d'), oddText);

/** A JSON value whose numbers keep their spelling, and whose objects may repeat a name. */
type Value =
  | { readonly scalar: string }
  | { readonly items: readonly Value[] }
  | { readonly fields: readonly [string, Value][] }
  | { readonly wrapped: Value };

const scalar = fc.oneof(
  numberText,
  fc.constantFrom('true', 'null'),
  fc
    .oneof(numberText, oddText, fc.constantFrom('01', '1..10', '[]', '\ud83d'))
    .map((text) => JSON.stringify(text)),
);

const { nested: nestedValue, value: anyValue } = fc.letrec<{ value: Value; nested: Value }>(
  (tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      { arbitrary: fc.record({ scalar }), weight: 3 },
      { arbitrary: tie('nested'), weight: 3 },
      { arbitrary: fc.record({ wrapped: tie('nested') }), weight: 1 },
    ),
    nested: fc.oneof(
      fc.record({ items: fc.array(tie('value'), { maxLength: 2 }) }),
      fc.record({ fields: fc.array(fc.tuple(name, tie('value')), { maxLength: 3 }) }),
    ),
  }),
);

const base64Of = (value: Value): string => Buffer.from(jsonOf(value)).toString('base64');

function jsonOf(value: Value): string {
  if ('scalar' in value) {
    return value.scalar;
  }
  if ('wrapped' in value) {
    return `"${base64Of(value.wrapped)}"`;
  }
  if ('items' in value) {
    return `[${value.items.map(jsonOf).join(', ')}]`;
  }
  return `{${value.fields.map(([field, inner]) => `${JSON.stringify(field)}: ${jsonOf(inner)}`).join(',')}}`;
}

const ranges = [{ from: 1 }, { to: 0.5 }, { from: 0, to: 1 }];
const isIn = (number: number, { from = -Infinity, to = Infinity }) =>
  from <= number && number <= to;

function termsOf(value: Value, path: readonly JsonStep[]): (string | undefined)[] {
  const own = [presenceTerm(path)];
  if ('items' in value) {
    return [...own, ...value.items.flatMap((item) => termsOf(item, [...path, anyItem]))];
  }
  if ('fields' in value) {
    return [
      ...own,
      ...[...new Map(value.fields)].flatMap(([field, inner]) => termsOf(inner, [...path, field])),
    ];
  }
  const json = jsonOf(value);
  own.push(exactTerm(path, json), ...looseTerms(path, json));
  own.push(
    ...ranges.filter((range) => isIn(Number(json), range)).map((range) => rangeTerm(path, range)),
  );
  assert.is(jsonInString(Buffer.from(json)) !== undefined, 'wrapped' in value);
  return 'wrapped' in value ? [...own, ...termsOf(value.wrapped, path)] : own;
}

test('a term for a JSON value selects exactly the messages that have this trait', async () => {
  const payload = fc.oneof(
    anyValue.map((value) => ({ value, text: jsonOf(value) })),
    nestedValue.map((value) => ({ value, text: base64Of(value) })),
  );
  const property = fc.property(fc.array(payload, { minLength: 8, maxLength: 8 }), (payloads) => {
    const messages = payloads.map(({ value, text }) => {
      const sizes = [{ from: 20 }, { to: 5 }, { from: 2, to: 20 }].filter((range) =>
        isIn(Buffer.byteLength(text), range),
      );
      const terms = [...termsOf(value, []), ...sizes.map((range) => rangeTerm('size', range))];
      return {
        message: { payload: Buffer.from(text) },
        terms: terms.filter((term) => term !== undefined),
      };
    });
    checkTerms(messages);
  });
  await fc.assert(property, { seed, numRuns: 200 });
});

test('a term for a key, a sender, a name, an address or a header selects exactly the messages that have this trait', async () => {
  const text = oddText.filter((one) => one !== '');
  const fields = fc.record({
    key: text,
    publishedBy: text,
    level: oddText,
    header: text,
    value: oddText,
    job: text,
  });
  const property = fc.property(fc.array(fields, { minLength: 8, maxLength: 8 }), (all) => {
    const messages = all.map(({ key, publishedBy, level, header, value, job }) => {
      const address = `topic/${level}`;
      const headers = [
        { name: header, value },
        { name: 'chasqui-name', value: job },
      ];
      const terms = [
        searchTerm('key', key)!,
        searchTerm('sender', publishedBy)!,
        searchTerm('name', job)!,
        searchTerm('address', address)!,
        searchTerm({ header: header.toLowerCase() }, value)!,
        searchTerm({ header: header.toLowerCase() }, undefined)!.slice(1),
      ];
      return { message: { key, publishedBy, address, headers }, terms };
    });
    checkTerms(messages);
  });
  await fc.assert(property, { seed, numRuns: 150 });
});

test.run();
