import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseTimestamp } from './timestamp.ts';

const now = Date.parse('2030-01-31T12:00:00Z');

test('a time is typed with its zone, as a day, or as so long ago', () => {
  assert.is(parseTimestamp('2030-01-31T12:00:00Z', now), '2030-01-31T12:00:00.000Z');
  assert.is(parseTimestamp('2030-01-31T12:00:00.5+02:00', now), '2030-01-31T10:00:00.500Z');
  assert.is(parseTimestamp('2030-01-31T12:00Z', now), '2030-01-31T12:00:00.000Z');
  assert.is(parseTimestamp('2030-01-31', now), '2030-01-31T00:00:00.000Z');
  assert.is(parseTimestamp('1h30m', now), '2030-01-31T10:30:00.000Z');
});

test('other text is not a time, and neither is a time without a zone', () => {
  for (const typed of [
    '',
    'yesterday',
    '12',
    '2030-01-31T12:00:00',
    '2030-13-31',
    '2030-01-31T25:00:00Z',
  ]) {
    assert.is(parseTimestamp(typed, now), undefined, typed);
  }
});

test('a day that its month does not have is not a time', () => {
  for (const typed of [
    '2026-02-31',
    '2026-02-29',
    '2100-02-29T12:00Z',
    '2026-04-31T00:30:00+02:00',
    '2026-01-00',
  ]) {
    assert.is(parseTimestamp(typed, now), undefined, typed);
  }
  assert.is(parseTimestamp('2028-02-29T23:30:00-02:00', now), '2028-03-01T01:30:00.000Z');
});

test.run();
