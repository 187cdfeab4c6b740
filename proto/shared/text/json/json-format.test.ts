import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { jsonText } from '../../../../broker/test/rig/samples/json-text-arbitrary.ts';
import { compactJson, prettyJson, reviveBigint } from './json-format.ts';

const order = '{"id":1,"lines":[{"sku":"a","tags":[]},{"sku":"b"}],"ship":{"to":{"city":"Cusco"}}}';

test('JSON is spread over lines as JSON.stringify does it', async () => {
  await fc.assert(
    fc.property(fc.json(), (json) => {
      assert.is(prettyJson(json), JSON.stringify(JSON.parse(json), undefined, 2));
      assert.is(compactJson(prettyJson(json)), JSON.stringify(JSON.parse(json)));
    }),
  );
});

test('only white space changes: digits, escapes and repeated names stay', async () => {
  assert.is(
    prettyJson('{"id":1688888483063664642, "id":1.10,"a":"\\u0061 /"}'),
    '{\n  "id": 1688888483063664642,\n  "id": 1.10,\n  "a": "\\u0061 /"\n}',
  );
  await fc.assert(
    fc.property(jsonText, (json) => assert.is(compactJson(prettyJson(json)), compactJson(json))),
  );
});

test('values below the wanted depth are shown as their size', () => {
  assert.is(prettyJson(order, 1), '{\n  "id": 1,\n  "lines": […2],\n  "ship": {…1}\n}');
  assert.is(prettyJson('{"a":[],"b":"{…3}"}', 1), '{\n  "a": [],\n  "b": "{…3}"\n}');
});

test('integers that a number cannot hold become bigint, and nothing else does', () => {
  const json =
    '{"a":[1234567890123456789,-9007199254740992,12345678901234567890.5,1e30],"1234567890123456789":"1234567890123456789"}';
  assert.equal(JSON.parse(json, reviveBigint), {
    a: [1234567890123456789n, -9007199254740992n, Number('12345678901234567890.5'), 1e30],
    '1234567890123456789': '1234567890123456789',
  });
});

test.run();
