import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { groupOptions } from '../options.ts';
import { firstFeatureLevel, levelNeededBy, rulesOfOptions } from './feature-level.ts';

/** The rules of a table in which two options belong to later levels. */
const rules = rulesOfOptions(
  {
    leaseMs: groupOptions.leaseMs,
    maxLeased: { ...groupOptions.maxLeased, level: 12 },
    rate: { ...groupOptions.rate, level: 13 },
  },
  'groupDefined',
);

const levelOf = (options: object) => levelNeededBy({ groupDefined: { options } }, rules);

test('an entry needs the highest level among its options', () => {
  assert.is(levelOf({ leaseMs: 1, maxLeased: 1 }), 12);
  assert.is(levelOf({ maxLeased: 1, rate: '10/s' }), 13);
});

test('an option that is turned off, or whose row names no level, needs none', () => {
  assert.is(levelOf({ leaseMs: 1, maxLeased: 0, rate: '' }), firstFeatureLevel);
});

test('the entry that raises the level needs none itself', () => {
  assert.is(levelNeededBy({ featureLevelRaised: { level: 11 } }), firstFeatureLevel);
});

test.run();
