import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseRate, parseRatePerSecond, smoothRate } from './parse-rate.ts';

test('a rate is a count per second, minute or hour', () => {
  assert.equal(['100/s', '30/m', '36/h'].map(parseRatePerSecond), [100, 0.5, 0.01]);
});

test('other texts and a count of 0 are invalid', () => {
  for (const typed of [
    '',
    '100',
    '0/s',
    '-1/s',
    '1.5/s',
    '100/w',
    '1/0s',
    '1/05m',
    '1/1.5h',
    '1/32d',
    '1/745h',
    '1/5ms',
    '/s',
    ' 1/s',
    '9999999999/s',
  ]) {
    assert.is(parseRatePerSecond(typed), undefined, typed);
  }
});

test('a period may be a day, or several units', () => {
  const periods = ['1000/d', '100/10m', '1/2s', '5/31d'].map((typed) => parseRate(typed)?.periodMs);
  assert.equal(periods, [86_400_000, 600_000, 2_000, 31 * 86_400_000]);
});

test('an even rate has a short period, and is a valid rate that is at most 5 % slower', () => {
  const rates = ['600/h', '600/m', '90/m', '7/h', '2/d', '7/d', '60/h', '5/s', '1/h'];
  const even = ['1/6s', '10/s', '3/2s', '1/515s', '1/12h', '1/206m', '1/m', '5/s', '1/h'];
  assert.equal(rates.map(smoothRate), even);

  for (const period of ['s', '7s', 'm', '13m', 'h', 'd', '31d']) {
    for (let count = 1; count < 300; count++) {
      const rate = `${count}/${period}`;
      const share = parseRatePerSecond(smoothRate(rate))! / parseRatePerSecond(rate)!;
      assert.ok(share > 0.949 && share < 1.000_001, `${rate} becomes ${smoothRate(rate)}`);
    }
  }
});

test.run();
