import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseDuration } from '../commands/parse/duration.ts';
import {
  bytesText,
  countText,
  durationText,
  rateText,
  shortDurationText,
  shortNumberText,
  shortRateText,
  thousandsText,
  timeLeftText,
  zoneSuffix,
} from './number-text.ts';

test('a duration is written as it is read', () => {
  const table = {
    0: '0s',
    250: '250ms',
    1500: '1s500ms',
    30000: '30s',
    90000: '1m30s',
    86400000: '1d',
  };
  for (const [ms, text] of Object.entries(table)) {
    assert.is(durationText(Number(ms)), text);
    assert.is(parseDuration(text), Number(ms));
  }
});

test('bytes have the unit that leaves few digits, in seven characters at most', () => {
  const table = {
    0: '0 B',
    1023: '1023 B',
    1024: '1.0 KiB',
    1536: '1.5 KiB',
    10188: '9.9 KiB',
    10189: '10 KiB',
    1023487: '999 KiB',
    1023488: '1.0 MiB',
    1048576: '1.0 MiB',
    52428800: '50 MiB',
  };
  for (const [bytes, text] of Object.entries(table)) {
    assert.is(bytesText(Number(bytes)), text);
  }
});

test('rates and counts are formatted for people', () => {
  assert.equal([0, 0.01, 0.25, 9.94, 1234.5].map(rateText), ['0', '0', '0.3', '9.9', '1235']);
  assert.equal([countText(1, 'message'), countText(0, 'message')], ['1 message', '0 messages']);
});

test('counts are grouped, and short where space is scarce', () => {
  assert.is(thousandsText(1234567), '1,234,567');
  assert.equal(
    [0, 7, 999, 1000, 9949, 9951, 12_345, 999_499, 999_500, 5_600_000].map((value) =>
      shortNumberText(value),
    ),
    ['0', '7', '999', '1.0k', '9.9k', '10k', '12k', '999k', '1.0M', '5.6M'],
  );
});

test('rates keep a decimal below ten', () => {
  assert.equal([0, 0.04, 0.4, 9.94, 9.96, 1000].map(shortRateText), [
    '0',
    '0',
    '0.4',
    '9.9',
    '10',
    '1.0k',
  ]);
});

test('an age uses the largest unit that occurs at least twice', () => {
  const ages = [
    -5,
    999,
    42_000,
    119_999,
    120_000,
    7_199_000,
    7_200_000,
    47 * 3600_000,
    50 * 3600_000,
  ].map(shortDurationText);
  assert.equal(ages, ['0s', '0s', '42s', '119s', '2m', '119m', '2h', '47h', '2d']);
});

test('a remaining time shows one second until it is over', () => {
  assert.equal([1, 1000, 1400, 1600, 30_100, 0, -1].map(timeLeftText), [
    '1s',
    '1s',
    '1s',
    '2s',
    '30s',
    '0s',
    '0s',
  ]);
});

test('a local time names its zone, unless that is UTC', () => {
  const inZone = (offset: number) =>
    zoneSuffix(Object.assign(new Date(), { getTimezoneOffset: () => offset }));
  assert.equal([0, -120, 210].map(inZone), ['', ' UTC+2', ' UTC-3:30']);
});

test.run();
