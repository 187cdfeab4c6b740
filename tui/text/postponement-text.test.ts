import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ruleText } from './postponement-text.ts';

const until = '2030-01-31T12:00:00Z';
const rule = { by: 'ana', since: '2030-01-31T11:00:00Z', until };
const running = Date.parse(until) - 1;

test('a rule names all its searches and conditions', () => {
  const full = { ...rule, search: 'a', or: ['b'], whenIdle: true, rate: '5/s', maxLeased: 4 };
  assert.match(
    ruleText(full, running),
    /^a or b when idle, at most 4 at once, at 5\/s, set by ana, until 2030-/,
  );
  assert.match(ruleText(rule, running), /^a hidden search, set by ana, until/);
});

test('a rule that only keeps its last messages says that it has ended', () => {
  assert.match(ruleText(rule, running + 1), /set by ana, ended at 2030-/);
});

test.run();
