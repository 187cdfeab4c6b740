import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseSearch } from '../../../../broker/core/search/parse-search.ts';
import type { IMessage } from '../../../log/protobuf-types.ts';
import { guessJsonTerm, searchTerm } from './search-term.ts';

const finds = (term: string, message: IMessage) =>
  parseSearch(term, 0)({ id: '1-1', timestamp: 0, message });

const jsonMessage = (value: unknown) => ({ payload: Buffer.from(JSON.stringify(value)) });

const oddText = fc.string({
  unit: fc.constantFrom(...'ab1 .:"\\*%!<>#[\'\n\u001b\u202e\u00a0ñ😀', '%20', 'null'),
  maxLength: 6,
});

test('a term is as plain as its value allows', () => {
  assert.is(searchTerm({ json: ['customer', 'id'] }, '4711'), 'json.customer.id:4711');
  assert.is(searchTerm({ json: ['currency'] }, '"JPY"'), 'json.currency:JPY');
  assert.is(searchTerm({ json: ['id'] }, '"4711"'), 'json.id:"4711"');
  assert.is(
    searchTerm({ json: ['first name', 'a.b'] }, '"A\\nB"'),
    'json.first%20name.a%2Eb:"A\\u000aB"',
  );
  assert.is(searchTerm('name', 'resize'), 'name:resize');
  assert.is(searchTerm({ header: 'type' }, 'a*'), 'header.type:"a*"');
  assert.is(searchTerm('error', 'smtp 421 try later'), 'error:"smtp 421 try later"');
});

test('the term for a missing field finds only messages without it', () => {
  const headers = ['chasqui-name', 'type'].map((name) => ({ name, value: 'x' }));
  const full = {
    ...jsonMessage({ a: null }),
    headers,
    key: 'k',
    address: 'a/b',
    publishedBy: 'ana',
  };
  for (const field of [
    'name',
    'key',
    'address',
    'sender',
    { header: 'type' },
    { json: ['a'] },
  ] as const) {
    const term = searchTerm(field, undefined)!;
    assert.equal([finds(term, jsonMessage({})), finds(term, full)], [true, false], term);
  }
});

test('there is no term for a value that is too long', () => {
  assert.is(searchTerm({ json: ['a'] }, JSON.stringify('x'.repeat(600))), undefined);
});

test('exact. is written only where the plain field cannot express a name or a value', () => {
  assert.is(searchTerm({ header: 'two words' }, 'x'), 'exact.header.two%20words:x');
  assert.is(searchTerm('key', 'a\nb'), 'exact.key:"a\\u000ab"');
  assert.is(searchTerm('key', 'a b'), 'key:"a b"');
  assert.is(searchTerm('address', 'a/*'), 'exact.address:"a/*"');
  assert.is(searchTerm('address', 'a/b'), 'address:a/b');
});

test('a json term finds its own value and no other', async () => {
  const property = fc.property(oddText, oddText, oddText, (name, value, other) => {
    const term = searchTerm({ json: ['in', name] }, JSON.stringify(value))!;
    assert.not.match(term, /\p{C}/u);
    assert.ok(finds(term, jsonMessage({ in: { [name]: value } })), term);
    assert.is(finds(term, jsonMessage({ in: { [name]: other } })), other === value, term);
    assert.is(finds(term, jsonMessage({ in: { [other]: value } })), other === name, term);
  });
  await fc.assert(property, { seed: Number(process.env.SEED ?? 1), numRuns: 1_000 });
});

test('other ways to write a field lead to its json term', () => {
  const meant = {
    'customer.id=4711': 'json.customer.id:4711',
    'order_id:42': 'json.order_id:42',
    '!total>=10': '!json.total:>=10',
    'id":4711,': 'json.id:4711',
    'json.a==b': 'json.a:b',
    declined: undefined,
    '12:30': undefined,
  };
  for (const [typed, term] of Object.entries(meant)) {
    assert.is(guessJsonTerm(typed), term, typed);
  }
});

test('a term with a character that is never printed has an escape, and finds its message', () => {
  const hidden = /\p{Default_Ignorable_Code_Point}/u;
  for (const odd of ['\u{e0100}', '\u034f', '\u3164', '\u115f', '\u180b', '\u17b4', '\u00ad']) {
    const name = `葛${odd}城`;
    const headers = [name, 'chasqui-name'].map((header) => ({ name: header, value: name }));
    const message = { ...jsonMessage({ [name]: name }), key: name, address: name, headers };
    const terms = [
      searchTerm({ json: [name] }, JSON.stringify(name)),
      searchTerm({ header: name }, undefined)?.slice(1),
      ...(['key', 'address', 'name', { header: name }] as const).map((at) => searchTerm(at, name)),
    ];
    for (const term of terms) {
      assert.not.match(term!, hidden);
      assert.ok(finds(term!, message), term);
    }
  }
});

test.run();
