import { runInNewContext } from 'node:vm';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeJson } from './encode-json.ts';

test('an error inside a payload keeps its name and message', () => {
  const json = encodeJson({ failures: [new RangeError('no stock')], empty: {} });
  assert.is(json, '{"failures":[{"name":"RangeError","message":"no stock"}],"empty":{}}');
});

test('an Error or a RegExp of another realm, as in Jest, does not arrive as {}', () => {
  const error = runInNewContext('new RangeError("no stock")');
  assert.is(encodeJson({ error }), '{"error":{"name":"RangeError","message":"no stock"}}');
  for (const value of [error, runInNewContext('/a/')]) {
    assert.throws(() => encodeJson(value), /would arrive as {}/);
  }
});

test.run();
