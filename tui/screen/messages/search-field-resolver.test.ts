import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ShownMessage } from './message-model.ts';
import { SearchFieldResolver } from './search-field-resolver.ts';

const payload = {
  order_id: 1,
  name: 'a',
  customer: { id: 1, country: 'DE' },
  shop: { id: 2 },
  'a.b': 1,
};
const fields = new SearchFieldResolver();
fields.add([{ bytes: Buffer.from(JSON.stringify(payload)), isJson: true } as ShownMessage]);

test("a column's name in a search becomes the term of its field", () => {
  for (const [typed, search] of [
    ['customer.id:4711', 'json.customer.id:4711'],
    ['customer.id=4711 late', 'json.customer.id:4711 late'],
    ['!order_id>=42', '!json.order_id:>=42'],
    ['.country:DE country=="a b"', 'json.customer.country:DE json.customer.country:"a b"'],
    ['"order_id": 42,', 'json.order_id:42'],
    ['name=resize', 'json.name:resize'],
    ['a.b:1', 'json.a%2Eb:1'],
    ['not.shown:1', 'json.not.shown:1'],
    ['key=7', 'key:7'],
  ] as const) {
    assert.is(fields.searchOf(typed), search);
  }
});

test('words, quoted text, ambiguous names and the terms of the node stay as they are', () => {
  for (const typed of [
    'name:resize',
    '"order_id=42" x',
    '"see order_id=42"',
    'id=1',
    'page=2',
    'json.order_id:"x order_id=1"',
  ]) {
    assert.is(fields.searchOf(typed), typed);
  }
});

test.run();
