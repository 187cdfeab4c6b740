// `SEEDS=1-2000 npm test -- job-states.test` runs other seeds.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { groupOptions, messageOptions, queueMessageOptions } from '../../../proto/options.ts';
import { loadCommands } from '../../../tui/commands/registry.ts';
import { messageOptionRules, queueOptionRules } from './option-rules.ts';
import { runJobStates } from './run-job-states.ts';
import { verbRules } from './verb-rules.ts';

const [first = 0, last = first] = process.env.SEEDS?.split('-').map(Number) ?? [1, 25];

test('every option and every verb of a queue has a rule in the model', async () => {
  const lacking = (names: readonly string[], rules: object) =>
    names.filter((name) => !Object.hasOwn(rules, name));
  assert.equal(lacking(Object.keys(groupOptions), queueOptionRules), []);
  assert.equal(
    lacking(Object.keys({ ...messageOptions, ...queueMessageOptions }), messageOptionRules),
    [],
  );
  const queueVerbs = (await loadCommands()).flatMap(
    ({ name }) => /^queue (.+)/.exec(name)?.[1] ?? [],
  );
  assert.ok(queueVerbs.includes('redrive'));
  assert.equal(lacking(queueVerbs, verbRules), []);
});

test('under any options and operations, each job is in the state that the manual gives it', async () => {
  for (let seed = first; seed <= last; seed++) {
    await runJobStates(seed);
  }
});

test.run();
