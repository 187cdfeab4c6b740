import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseTime } from './parse-time.ts';

test('each ISO spelling of a time with a zone gives the same instant', () => {
  const times = [
    'T12:00Z',
    't12:00:00z',
    ' 12:00:00.000000+00',
    'T17:30:00+0530',
    ' 07:00:00 -05:00',
  ];
  for (const time of times) {
    assert.is(parseTime(`2030-01-31${time}`), Date.UTC(2030, 0, 31, 12), time);
  }
});

test('a time without a zone needs permission, and other forms and impossible times are never read', () => {
  for (const text of ['2030-01-31', '2030-01-31T12:00']) {
    assert.ok(Number.isNaN(parseTime(text)), text);
    assert.is(
      parseTime(text, () => true),
      Date.parse(text),
    );
  }
  const impossible = [
    '2027-02-30T09:00:00Z',
    '2027-13-01',
    '2027-01-01T25:00',
    '2027-01-01T09:00+25:00',
  ];
  for (const text of [
    ...impossible,
    '01/03/2027',
    'tomorrow 9',
    '1',
    '2027',
    '2027-01-01 09:00 EST',
    '2027-01-01Z',
  ]) {
    assert.ok(Number.isNaN(parseTime(text, () => true)), text);
  }
});

test.run();
