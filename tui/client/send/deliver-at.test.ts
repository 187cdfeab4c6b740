import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeMessage } from './outgoing-message.ts';

const encoded = (deliverAt: unknown) =>
  JSON.parse(`${encodeMessage('{"queue":"q"', { payload: 1, deliverAt } as never).fields}}`)
    .deliverAt;

test('deliverAt refuses a text whose meaning would be a guess', () => {
  for (const value of [
    '01/03/2027',
    'tomorrow 9',
    '2030-01-31T12:00:00',
    '2030-01-31',
    '2027-02-30T09:00:00Z',
    'Invalid Date',
    new Date(Number.NaN),
    5,
  ]) {
    assert.throws(() => encoded(value), /2030-01-31T12:00:00Z/, String(value));
  }
});

test('deliverAt takes a Date and its own texts', () => {
  const date = new Date('2030-01-31T12:00:00Z');
  for (const value of [date, date.toISOString(), date.toUTCString(), String(date)]) {
    assert.is(encoded(value), date.toISOString());
  }
});

test.run();
