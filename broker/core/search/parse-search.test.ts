import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../broker-error.ts';
import { parseSearch, type SearchedMessage } from './parse-search.ts';

const now = Date.parse('2030-01-31T12:00:00Z');

const order: SearchedMessage = {
  id: '7-1234',
  timestamp: now - 3_600_000,
  cause: 'rejected Card declined',
  message: {
    key: 'order-42',
    address: '$orders/eu/created',
    headers: [{ name: 'Type', value: 'invoice' }],
    payload: Buffer.from('{"city":"Cusco","note":"two  words","url":"a:b"}'),
  },
};

const finds = (search: string, searched = order): boolean => parseSearch(search, now)(searched);

test('words are found anywhere in a message, whatever the case, and all of them must be', () => {
  for (const search of ['cusco', 'ORDER-42', '7-1234', 'declined', 'invoice type', 'eu/created', '"two  words"', ''])
    assert.ok(finds(search), search);
  for (const search of ['lima', 'cusco lima', '"cusco declined"', '"two words"', '$orders'])
    assert.not.ok(finds(search), search);
});

test('! negates a term', () => {
  assert.ok(finds('!lima cusco !key:order-43'));
  for (const search of ['!cusco', '!key:order-*', '!"two  words"', '!after:2h']) assert.not.ok(finds(search), search);
});

test('keys, headers and addresses match in full or by prefix', () => {
  for (const search of [
    'key:order-42',
    'key:order-*',
    'KEY:*',
    'header.type:invoice',
    'header.TYPE:inv*',
    'address:orders/#',
    'address:"#/created"',
  ])
    assert.ok(finds(search), search);
  for (const search of ['key:order', 'key:"order-*"', 'key:Order-42', 'header.type:bill', 'header.x:*', 'address:eu/#'])
    assert.not.ok(finds(search), search);
  const sent = { ...order, message: { payload: Buffer.from('1') } };
  assert.not.ok(finds('address:#', sent), 'what was sent to a queue has no address');
});

test('after and before take a time, a day or a duration', () => {
  for (const search of [
    'after:2h before:30m',
    'after:2030-01-31',
    'before:2030-01-31T11:00:00.001Z',
    'after:2030-01-31T11:00:00Z',
  ])
    assert.ok(finds(search), search);
  for (const search of ['after:30m', 'before:2h', 'before:2030-01-31T11:00:00Z']) assert.not.ok(finds(search), search);
});

test('quotation marks make special characters literal, and a backslash escapes them', () => {
  assert.ok(finds('"a:b"'));
  assert.ok(finds('"\\"city\\":\\"Cusco\\""'));
  assert.ok(finds('ci"ty', { ...order, cause: 'ci"ty' }));
});

test('an invalid search is refused with the position of the error', () => {
  const refused: Readonly<Record<string, number>> = {
    'colour:red': 1,
    'cusco  colour:red': 8,
    'key:': 5,
    '! x': 2,
    'x key:"open': 7,
    '"a"b': 1,
    '""': 1,
    'address:a/#b': 1,
    'x after:yesterday': 3,
    'header.:x': 1,
    [Array.from({ length: limits.searchTermsMax + 1 }, () => 'x').join(' ')]: 2 * limits.searchTermsMax + 1,
  };
  for (const [search, character] of Object.entries(refused)) {
    const error = refusalOf(search);
    assert.is(error?.code, 'invalid_search', search);
    assert.match(error?.detail ?? '', new RegExp(`^At character ${character}: `), search);
  }
});

function refusalOf(search: string): BrokerError | undefined {
  try {
    parseSearch(search, now);
    return undefined;
  } catch (error) {
    return error instanceof BrokerError ? error : undefined;
  }
}

test.run();
