import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import type { OptionSpec } from '../../../proto/option-spec.ts';
import { groupOptions, newTopicOptions } from '../../../proto/options.ts';
import { quotaSettings } from '../../../proto/quotas.ts';
import { scheduleMessageOptions, scheduleOptions } from '../../../proto/schedule-options.ts';
import { parseFieldValue } from '../../client/internal.ts';
import { flagOf } from '../flags-from-option-tables.ts';

const tables = [
  groupOptions,
  newTopicOptions,
  scheduleOptions,
  scheduleMessageOptions,
  quotaSettings,
];
const rows = tables.flatMap((table) => Object.entries<OptionSpec>(table));

const numbers = ['0', '5', '007', '5%', '5 %', '0%', '2000000', '64KiB', '2m', '1G'];
const times = ['250ms', '1.5s', '1h30m', '2d'];
const words = ['yes', 'no', 'default', 'none'];

/** The value that the option's flag reads. Undefined if the flag refuses the text. */
function valueOfFlag(spec: OptionSpec, typed: string): unknown {
  try {
    return flagOf(spec).parse(typed);
  } catch {
    return undefined;
  }
}

test('a definitions file reads each number and word that a flag takes, with or without quotes', () => {
  for (const [name, spec] of rows.filter(([, { type }]) => type !== 'text' && type !== 'headers')) {
    const choices = spec.type === 'choice' ? spec.choices : [];
    const taken = [...numbers, ...times, ...words, ...choices].filter(
      (typed) => valueOfFlag(spec, typed) !== undefined,
    );
    assert.ok(taken.length > 0, name);

    for (const typed of taken) {
      const expected = valueOfFlag(spec, typed);
      assert.is(parseFieldValue(spec, typed).value, expected, `${name}: "${typed}"`);
      assert.is(parseFieldValue(spec, parse(typed)).value, expected, `${name}: ${typed}`);
    }
  }
});

test('a definitions file takes none for the headers of a webhook', () => {
  assert.equal(parseFieldValue(groupOptions.webhookHeaders, 'none').value, {});
});

test('a fraction in the range of an option is refused because it is no whole number', () => {
  for (const [name, spec] of rows) {
    if (spec.type === 'integer' || spec.type === 'size' || spec.type === 'duration') {
      const { value, rule } = parseFieldValue(spec, spec.min + 0.5);
      assert.is(value, undefined, name);
      assert.match(rule, 'a whole number', name);
    }
    if (spec.type === 'integer' || spec.type === 'size') {
      assert.throws(() => flagOf(spec).parse(`${spec.min + 0.5}`), /a whole number/, name);
    }
  }
});

test.run();
