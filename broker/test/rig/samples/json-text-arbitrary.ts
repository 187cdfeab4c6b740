import * as fc from 'fast-check';
import { anyCharacter } from './any-character.ts';

/**
 * Numbers as other languages write them: more digits, or a larger exponent, than JavaScript keeps.
 */
const number = fc.stringMatching(/^-?(0|[1-9]\d{0,25})(\.\d{1,20})?([eE][+-]?\d{1,4})?$/);
const character = fc.oneof(
  fc
    .string({ minLength: 1, maxLength: 1, unit: anyCharacter })
    .map((one) => JSON.stringify(one).slice(1, -1)),
  fc.constantFrom(
    '\\u0061',
    '\\/',
    '\\ud800',
    '\\u2028',
    '\u2028',
    '\u0085',
    '\u007f',
    '\\"',
    '\\\\',
    '[',
    '{',
    ',',
  ),
);
const string = fc
  .array(character, { maxLength: 12 })
  .map((characters) => `"${characters.join('')}"`);
const space = fc.constantFrom('', '', ' ', '\n  ', '\r\n\t');
const name = fc.oneof(string, fc.constantFrom('"id"', '"payload"', '"__proto__"'));

const { value } = fc.letrec<{ value: string }>((tie) => {
  const item = fc.tuple(space, tie('value'), space).map((parts) => parts.join(''));
  const field = fc.tuple(space, name, space, fc.constant(':'), item).map((parts) => parts.join(''));
  return {
    value: fc.oneof(
      { maxDepth: 4 },
      number,
      string,
      fc.constantFrom(
        'null',
        'true',
        'false',
        '[]',
        '{ }',
        '{"id":1,"id":2}',
        '1688888483063664642',
        '6063e25',
        '1.10',
      ),
      fc.array(item, { minLength: 1, maxLength: 4 }).map((items) => `[${items.join()}]`),
      fc.array(field, { minLength: 1, maxLength: 4 }).map((fields) => `{${fields.join()}}`),
    ),
  };
});

/**
 * Any JSON text that begins and ends with its value: with long numbers, repeated names, escapes and
 * white space.
 */
export const jsonText: fc.Arbitrary<string> = value;

/** JSON text on one line, as in JSON lines and server-sent events. */
export const onOneLine = (json: string): string => json.replace(/[\r\n]/g, ' ');
