import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { toGroupOptions } from '../../broker/router/groups/group-options.ts';
import { labelLengthMax, type OptionSpec, optionHeadings } from '../../proto/option-spec.ts';
import {
  groupOptions,
  messageOptions,
  newTopicOptions,
  queueMessageOptions,
  topicMessageOptions,
} from '../../proto/options.ts';
import { quotaSettings } from '../../proto/quotas.ts';
import { scheduleOptions } from '../../proto/schedule-options.ts';
import { optionLabel, optionName } from '../text/format-option-values.ts';
import { flagName, flagsOf } from './flags-from-option-tables.ts';
import { create } from './subscriptions/subscription-commands.ts';

const messages = { ...messageOptions, ...queueMessageOptions, ...topicMessageOptions };
const tables = [groupOptions, newTopicOptions, messages, scheduleOptions, quotaSettings];
const groupRows = Object.entries<OptionSpec>(groupOptions);

/** A valid value that turns the option on. */
function someValue(spec: OptionSpec): unknown {
  if (spec.type === 'choice') {
    return spec.choices.find((one) => one !== (spec.subscriptionValue ?? spec.choices[0]));
  }
  if (spec.type === 'boolean') {
    return true;
  }
  return 'min' in spec ? spec.max : '1/s';
}

/** The error that a subscription with these options gets, as text. */
function refusalOf(options: object, partitions = 1): string {
  try {
    toGroupOptions('subscription', { maxLength: 1, ...options }, partitions);
    return '';
  } catch (error) {
    return `${(error as Error).message} ${JSON.stringify(error)}`;
  }
}

test('each label fits in a form, and each option that a row needs is in its table', () => {
  for (const table of tables) {
    for (const [name, spec] of Object.entries<OptionSpec>(table)) {
      assert.ok(optionLabel(name, spec).length <= labelLengthMax, `${name} needs a shorter label`);
      for (const other of spec.needs ?? []) {
        assert.ok(other in table, `${name} needs the unknown option ${other}`);
      }
    }
  }
});

test('the flags of a queue stand under the headings of their rows, and only rare ones have a heading', () => {
  const groups = Object.values(flagsOf(groupOptions)).map(({ group }) => group);
  assert.equal(
    groups.filter((group, i) => group !== groups[i - 1]),
    optionHeadings,
  );
  for (const [name, { heading, everyday }] of groupRows) {
    assert.not.ok(heading && everyday, name);
  }
});

test('a subscription takes only the one value of an option for queues, and its form leaves the option out', () => {
  const flags = new Map(
    Object.entries(create.options).map(([key, flag]) => [`--${optionName(key)}`, flag]),
  );
  for (const [name, spec] of groupRows.filter(
    ([, { subscriptionValue }]) => subscriptionValue !== undefined,
  )) {
    assert.is(refusalOf({ [name]: spec.subscriptionValue }), '');
    assert.match(
      refusalOf({ [name]: someValue(spec) }),
      /is for queues only|A subscription cannot/,
    );
    assert.is(flags.get(flagName(name))?.shellOnly, true, name);
  }
});

test('an option needs a single partition exactly if its help says so', () => {
  for (const [name, spec] of groupRows) {
    assert.is(
      spec.singlePartition === true,
      spec.details?.includes('Needs a single partition') === true,
      name,
    );
    if (!spec.singlePartition) {
      continue;
    }
    assert.is(refusalOf({ [name]: someValue(spec) }), '');
    assert.match(refusalOf({ [name]: someValue(spec) }, 2), `${name} needs a single partition`);
  }
});

test.run();
