import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { formatAge, formatCount, formatLeft, formatRate, formatShort, zoneSuffix } from './numbers.ts';

test('counts are grouped, and short where room is scarce', () => {
  assert.is(formatCount(1234567), '1,234,567');
  assert.equal(
    [0, 7, 999, 1000, 9949, 9951, 12_345, 999_499, 999_500, 5_600_000].map((value) => formatShort(value)),
    ['0', '7', '999', '1.0k', '9.9k', '10k', '12k', '999k', '1.0M', '5.6M'],
  );
});

test('rates keep a decimal below ten', () => {
  assert.equal([0, 0.04, 0.4, 9.94, 9.96, 1000].map(formatRate), ['0', '0', '0.4', '9.9', '10', '1.0k']);
});

test('an age uses the largest unit that occurs at least twice', () => {
  const ages = [-5, 999, 42_000, 119_999, 120_000, 7_199_000, 7_200_000, 47 * 3600_000, 50 * 3600_000].map(formatAge);
  assert.equal(ages, ['0s', '0s', '42s', '119s', '2m', '119m', '2h', '47h', '2d']);
});

test('a remaining time shows one second until it is over', () => {
  assert.equal([1, 1000, 1400, 1600, 30_100, 0, -1].map(formatLeft), ['1s', '1s', '1s', '2s', '30s', '0s', '0s']);
});

test('a local time names its zone, unless that is UTC', () => {
  const inZone = (offset: number) => zoneSuffix(Object.assign(new Date(), { getTimezoneOffset: () => offset }));
  assert.equal([0, -120, 210].map(inZone), ['', ' UTC+2', ' UTC-3:30']);
});

test.run();
