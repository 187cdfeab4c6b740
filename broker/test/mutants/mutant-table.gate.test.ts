// Checks that the table of mutants still fits the code. Only `npm run mutants` applies them.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { listTestFiles } from '../runner/list-test-files.ts';
import { readKillingSeeds } from './killing-seeds.ts';
import { filesOf, findMutant, type Mutant, readMutableSources } from './mutant.ts';
import { mutants } from './mutant-table.ts';

function expectOfAll(holds: (mutant: Mutant) => boolean, advice: string): void {
  const names = mutants.filter((mutant) => !holds(mutant)).map(({ name }) => name);
  assert.ok(names.length === 0, [advice, ...names].join('\n    '));
}

test('every mutant finds its code exactly once', () => {
  const sources = readMutableSources('.');
  expectOfAll(
    (mutant) => findMutant(mutant, sources).length === 1,
    'Update `find` or `file` of these mutants, and run npm run mutants -- --only NAME:',
  );
});

test('the gate runs the killing test of every mutant', () => {
  const files = listTestFiles('.');
  expectOfAll(({ killer }) => {
    const tiers = filesOf(killer, files).map(({ tier }) => tier);
    return 'simulator' in killer || (tiers.length > 0 && !tiers.includes('release'));
  }, 'The `killer` of these mutants must name a quick test, or one of the gate:');
});

test('every mutant that a simulator kills has its seed recorded', () => {
  const seeds = readKillingSeeds();
  expectOfAll(
    ({ name, killer }) => !('simulator' in killer) || seeds[name] !== undefined,
    'Run npm run mutants -- --only NAME for these mutants:',
  );
});

test.run();
