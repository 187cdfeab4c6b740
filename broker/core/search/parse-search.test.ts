import { gzipSync } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { causeIdOf } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { runAllSteps } from '../../../proto/shared/stepwise-work.ts';
import { stepBytes } from '../../../proto/shared/text/json/json-reader.ts';
import { celeryMessage } from '../../test/rig/samples/celery-message.ts';
import { BrokerError } from '../broker-error.ts';
import { parseSearch, parseSearchInSteps } from './parse-search.ts';
import type { SearchedMessage } from './search-predicate-types.ts';

const now = Date.parse('2030-01-31T12:00:00Z');

const order: SearchedMessage = {
  id: '7-1234',
  timestamp: now - 3_600_000,
  reason: 'rejected',
  error: 'Card declined',
  message: {
    key: 'order-42',
    address: '$orders/eu/created',
    headers: [{ name: 'Type', value: 'invoice' }],
    payload: Buffer.from('{"city":"Cusco","note":"two  words","url":"a:b"}'),
  },
};

const finds = (search: string, searched = order): boolean => parseSearch(search, now)(searched);

test('words are found anywhere in a message, whatever the case, and all of them must be', () => {
  for (const search of [
    'cusco',
    'ORDER-42',
    '7-1234',
    'declined',
    'invoice type',
    'eu/created',
    '"two  words"',
    '',
  ]) {
    assert.ok(finds(search), search);
  }
  for (const search of ['lima', 'cusco lima', '"cusco declined"', '"two words"', '$orders']) {
    assert.not.ok(finds(search), search);
  }
});

test('! negates a term', () => {
  assert.ok(finds('!lima cusco !key:order-43'));
  for (const search of ['!cusco', '!key:order-*', '!"two  words"', '!after:2h']) {
    assert.not.ok(finds(search), search);
  }
});

const resultOf = (search: string, payload: Uint8Array, payloadDeleted = false) => {
  const searched = { ...order, message: { ...order.message, payload }, payloadDeleted };
  return runAllSteps(parseSearchInSteps(search, now)(searched));
};

test('a search has no result if it depends on a compressed, binary or deleted payload', () => {
  const paid = Buffer.from('{"state":"paid"}');
  const unreadable = [
    [gzipSync(paid.toString().repeat(9))],
    [Buffer.from([0x08, 0x01])],
    [Buffer.from([0xa1, 0x61, 0x61, 0x61, 0x62])],
    [Buffer.from('{}'), true],
  ] as const;
  for (const [payload, isIncomplete] of unreadable) {
    const resultsOf = (...searches: string[]) =>
      new Set(searches.map((search) => resultOf(search, payload, isIncomplete)));
    const open = ['json.state:paid', '!json.state:paid', '!exact.json.a:*', '!json:5', '!paid'];
    assert.equal([...resultsOf(...open, 'paid', 'key:order-42 !paid')], [undefined]);
    assert.equal([...resultsOf('!json.a:1 key:other', '!paid !invoice')], [false]);
    assert.equal([...resultsOf('invoice', '!key:other')], [true]);
  }
});

test('a negated word matches text of any kind, and an empty payload', () => {
  for (const text of [
    '',
    'año\t😀\r\n',
    '\u001b[31mred',
    '{"lost":"\ufffd"}',
    'ñ'.repeat(stepBytes),
  ]) {
    assert.is(resultOf('!paid', Buffer.from(text)), true, text.slice(0, 20));
  }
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
  ]) {
    assert.ok(finds(search), search);
  }
  for (const search of [
    'key:order',
    'key:"order-*"',
    'key:Order-42',
    'header.type:bill',
    'header.x:*',
    'address:eu/#',
  ]) {
    assert.not.ok(finds(search), search);
  }
  const sent = { ...order, message: { payload: Buffer.from('1') } };
  assert.not.ok(finds('address:#', sent), 'what was sent to a queue has no address');
});

test('after and before take a time, a day or a duration', () => {
  for (const search of [
    'after:2h before:30m',
    'after:2030-01-31',
    'before:2030-01-31T11:00:00.001Z',
    'after:2030-01-31T11:00:00Z',
  ]) {
    assert.ok(finds(search), search);
  }
  for (const search of ['after:30m', 'before:2h', 'before:2030-01-31T11:00:00Z']) {
    assert.not.ok(finds(search), search);
  }
});

test('quotation marks make special characters literal, and a backslash escapes them', () => {
  assert.ok(finds('"a:b"'));
  assert.ok(finds('"\\"city\\":\\"Cusco\\""'));
  assert.ok(finds('ci"ty', { ...order, error: 'ci"ty' }));
});

function withPayload(json: string, contentType = 'application/json'): SearchedMessage {
  return { ...order, message: { contentType, payload: Buffer.from(json) } };
}

function check(searched: SearchedMessage, found: string, missed: string): void {
  for (const search of found.split(' | ')) {
    assert.ok(finds(search, searched), `finds ${search}`);
  }
  for (const search of missed.split(' | ')) {
    assert.not.ok(finds(search, searched), `misses ${search}`);
  }
}

test('a json term finds the value of one field, and quotation marks find only a string', () => {
  check(
    withPayload(
      '{"id":1,"customer":{"id":4711,"zip":"08001","Name":"Ana P"},"paid":true,"note":null,"año":"","n":"5"}',
    ),
    'json.customer.id:4711 | json.customer.id:47* | json.customer.zip:08001 | json.customer.Name:"Ana P" | JSON.id:1.0 | json.paid:true | json.note:null | json.año:"" | json.n:5 | json.n:"5"',
    'json.id:4711 | json.customer.id:471 | json.customer.id:"4711" | json.customer.zip:8001 | json.customer.name:* | json.paid:"true" | json.id.x:1',
  );
});

test('a field is missing if it has no value at all, and null is a value', () => {
  check(
    withPayload('{"a":null,"b":{},"c":[]}'),
    'json.a:* | json.b:* | json.c:* | !json.d:* | !json.b.x:*',
    'json.d:*',
  );
});

test('numbers compare exactly, however large, and dates compare as text', () => {
  check(
    withPayload(
      '{"id":9007199254740993,"total":-12.50,"price":"1200.00","big":1e400,"day":"2030-01-31T10:00Z","zero":-0}',
    ),
    'json.id:9007199254740993 | json.id:>9007199254740992 | json.id:<=9007199254740993 | json.total:-12.5 | json.total:<-12.49 | json.total:>=-1.25e1 | json.price:>1000 | json.big:>1e399 | json.day:>2030-01-31 | json.zero:0 | json.zero:<0.001',
    'json.id:9007199254740992 | json.id:>9007199254740993 | json.total:>0 | json.total:<-12.5 | json.day:>5 | json.id:>2030-01-31 | json.none:<1 | json.zero:<0',
  );
});

test('a list is searched by index, by any item, or as a whole', () => {
  check(
    withPayload('{"tags":["a", "b"],"items":[{"sku":"x"},{"n":2},{"sku":"y"}],"none":[ ]}'),
    'json.tags:b | json.tags.0:a | json.items.2.sku:y | json.items.*.sku:y | json.items.*.n:>1 | json.none:[] | json.tags:["a","b"]',
    'json.tags:c | json.tags.0:b | json.items.1.sku:* | json.items.3:* | json.items.*.sku:z | json.none.*:* | json.tags:[]',
  );
});

test('a payload has fields if it is valid JSON, whatever its content type', () => {
  check(withPayload('{"a":1}', ''), 'json.a:1', 'json.a:2');
  check(withPayload(' 21.5', 'text/plain'), 'json:>20 | json:*', 'json:>22');
  for (const broken of ['{"a":1', 'hello', '', '{"a":"\\x"}']) {
    check(withPayload(broken, 'text/plain'), '!json:*', 'json.a:1 | !json.a:* | !json:hello');
  }
});

test('the name, sender, consumer, priority and attempts are searched by their columns', () => {
  const headers = [{ name: 'chasqui-name', value: 'resize' }];
  check(
    { ...order, attempts: 3, consumer: 'web-3', message: { headers, publishedBy: 'ana', lane: 2 } },
    'name:resize | name:re* | sender:ana | consumer:web-* | priority:2 | attempts:>2 | key:""',
    'name:size | !name:* | sender:an | consumer:web | priority:>2 | attempts:<3',
  );
  check(order, '!name:* | priority:0', 'attempts:0 | name:* | key:""');
});

test('error finds a part of the error, and cause finds the errors that differ only in ids', () => {
  check(order, 'error:DECLINED | error:rejected | error:card* | error:*', 'error:cusco | error:""');
  check({ ...order, reason: '', error: '' }, 'error:"" | !error:*', 'error:card');
  check(
    { ...order, error: 'order 1234567 failed with HTTP 502' },
    `cause:${causeIdOf('order 7654321 failed with HTTP 502')}`,
    `cause:${causeIdOf('order 1234567 failed with HTTP 404')} | cause:${causeIdOf('rejected')}`,
  );
  check(
    { ...order, error: undefined },
    `cause:${causeIdOf('rejected')}`,
    `cause:${causeIdOf('declined')}`,
  );
});

const movedLetter = (facts: Readonly<Record<string, string>>): SearchedMessage => ({
  id: '2-9',
  timestamp: now,
  message: {
    headers: Object.entries(facts).map(([fact, value]) => ({
      name: `chasqui-dead-${fact}`,
      value,
    })),
  },
});

test('a word matches an id only as a whole, also the id that a moved letter had', () => {
  check(order, '7-1234 | !123', '123 | 7-123 | 7- | !7-1234');
  check(movedLetter({ id: '5-4712' }), '5-4712 | 2-9 | !471', '471 | !5-4712');
});

test('a word matches the raw or the unescaped text', () => {
  check(
    withPayload(String.raw`{"to":"AT\u0026T","at":"a\/b","is":"Jos\u00C9 \ud83d\ude00 \"x\""}`),
    String.raw`at&t | AT\u0026T | a/b | josé | 😀 | "\"x\""`,
    '!AT&T | !a/b | AT&&T',
  );
  check(withPayload(String.raw`"AT\\u0026T"`), String.raw`AT\u0026T`, 'AT&T');
  check(withPayload(celeryMessage('mail', ['a"b'], {}), 'text/plain'), 'a"b', '!a"b');
  check({ ...order, error: String.raw`{"no":"AT\u0026T"}` }, 'AT&T', '!AT&T');
});

test('an escape is read wherever the steps cut the payload', () => {
  for (let length = stepBytes - 24; length <= stepBytes; length++) {
    const payload = `${'x'.repeat(length)}${String.raw`A\ud83d\ude00\\u0041\/B`}`;
    check(withPayload(payload), String.raw`a😀\u0041/b`, 'a/b');
  }
});

test('error also reads the error and the reason of a moved letter', () => {
  const moved = movedLetter({ reason: 'attempts_exhausted', error: 'Timeout', attempts: '3' });
  check(moved, 'error:timeout | error:exhausted | !error:card', '!error:timeout | error:card');
  check(moved, 'error:"" | !error:*', 'error:*');
  check({ ...moved, reason: 'rejected', error: 'card' }, 'error:timeout error:card', 'error:""');
});

test('a failed message whose error is forgotten matches neither error:TEXT nor its negation', () => {
  const failed = { ...order, hasFailed: true, reason: undefined, error: undefined };
  check(failed, `error:"" | !error:* | cause:${causeIdOf('')}`, 'error:card | !error:card');
  check({ ...failed, reason: 'expired' }, 'error:expired', '!error:card');
  check(movedLetter({ reason: 'expired', attempts: '1' }), 'error:expired', '!error:card');

  check({ ...failed, hasFailed: false }, '!error:card', 'error:card');
  check({ ...failed, reason: 'nacked' }, '!error:card', 'error:card');
  check(movedLetter({ reason: 'expired', attempts: '0' }), '!error:card', 'error:card');
});

test('exact. tells a number from a string, and a value from a list of it', () => {
  check(
    withPayload(
      '{"n":4711.0,"s":"4711","one":"a","list":["a"],"yes":true,"by":{"0":1,"*":2},"dots":"1..5"}',
    ),
    'exact.json.n:4711 | exact.json.s:"4711" | exact.json.one:a | exact.json.list.*:a | exact.json.list.0:a | exact.json.list:["a"] | exact.json.yes:true | exact.json.by.0:1 | exact.json.by.%2A:2 | json.dots:1..5',
    'exact.json.n:"4711" | exact.json.s:4711 | exact.json.s:>1 | exact.json.list:a | exact.json.yes:"true" | exact.json.list.%30:a | exact.json.by.*:2 | json.n:1..5000',
  );
});

test('a range includes both ends, and one item of a list must be in it', () => {
  check(
    { ...withPayload('{"n":200,"list":[1,900]}'), attempts: 3 },
    'exact.json.n:100..200 | exact.json.n:200..2e2 | exact.json.list.*:-0.5..1 | attempts:2..3',
    'exact.json.n:100..199.99 | exact.json.list.*:100..200 | attempts:4..9',
  );
});

test('size is the number of bytes in the payload', () => {
  check(
    withPayload('ñ'.repeat(512)),
    'size:1024 | size:1KiB | size:>=1K | size:1000..1MiB',
    'size:512 | size:>1KiB',
  );
});

test('a Celery task is found by a word, by its name and by its arguments', () => {
  check(
    withPayload(celeryMessage('billing.charge', [4711], { currency: 'JPY' }), 'text/plain'),
    'billing.charge | jpy | json.headers.task:billing.charge | json.body.0:4711 | json.body.1.currency:JPY | exact.json.body.*.currency:JPY | !billing.refund',
    '!billing.charge | json.body.0:4712 | json.headers.task:billing.refund | !json.headers.task:*',
  );
});

test('base64 stays text unless it holds a whole JSON object or list', () => {
  const wrapped = (text: string) => Buffer.from(text).toString('base64');
  check(
    withPayload(`{"a":"${wrapped('{"b":1}')}"}`),
    `json.a.b:1 | json.a:${wrapped('{"b":1}')}`,
    'json.b:1',
  );
  for (const text of [
    wrapped('{"secret":1'),
    wrapped('"secret"'),
    `${wrapped('{"secret":1}')}.signature`,
  ]) {
    check(withPayload(text, 'text/plain'), '!secret | !json:*', 'secret');
  }
});

test('a word is found wherever the steps cut the payload', () => {
  for (let length = stepBytes - 8; length <= stepBytes; length++) {
    check(withPayload(`${'x'.repeat(length)}Añ😀B`), 'añ😀b', 'añ😀c | \ufffd');
  }
});

test('a long list is tested to its end, in many short steps', () => {
  const searched = withPayload(`{"s":[${'0,'.repeat(100_000)}5]}`);
  for (const search of ['json.s:5', 'exact.json.s.*:4..6', ',5]']) {
    const steps = parseSearchInSteps(search, now)(searched);
    let count = 0;
    let step = steps.next();
    for (; !step.done; step = steps.next()) {
      count += 1;
    }
    assert.ok(step.value, search);
    assert.ok(count >= Math.floor(200_000 / stepBytes) - 1, `${search}: ${count} steps`);
  }
});

test('text that looks like a field stays text', () => {
  check(
    withPayload('a=b order_id:42 json."x":1', 'text/plain'),
    'a=b | order_id:42 | json."x":1',
    '!a=b',
  );
  check(withPayload('{"a":"b","order_id":42}'), '!a=b', 'a=b | order_id:42');
});

test('a refused search suggests the json term', () => {
  const meant = {
    'customer.id:4711': 'json.customer.id:4711',
    'x !Total:>5': '!json.Total:>5',
    '"id": 4711': 'json.id:4711',
    '"city":"San José"': 'json.city:"San José"',
    'id: 4711': 'json.id:4711',
    'json.id: 4711': 'json.id:4711',
    'priority:high': 'json.priority:high',
  };
  for (const [search, term] of Object.entries(meant)) {
    assert.ok(
      refusalOf(search)?.detail?.endsWith(`write ${term}`),
      `${search}: ${refusalOf(search)?.detail}`,
    );
  }
  for (const search of ['key: 5', 'https://example.com']) {
    assert.not.match(refusalOf(search)!.detail!, 'json.');
  }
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
    'json.total:>1,000': 1,
    'json.total:>': 1,
    'attempts:many': 1,
    'cause:timeout': 1,
    'size:big': 1,
    'size:9..1': 1,
    'exact.json.a:1..': 1,
    'exact.json.a:>b': 1,
    'exact.name:a': 1,
    [Array.from({ length: limits.searchTermsMax + 1 }, () => 'x').join(' ')]:
      2 * limits.searchTermsMax + 1,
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
