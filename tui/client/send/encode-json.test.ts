import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeJson } from './encode-json.ts';

test('an error inside a payload keeps its name and message', () => {
  const json = encodeJson({ failures: [new RangeError('no stock')], empty: {} });
  assert.is(json, '{"failures":[{"name":"RangeError","message":"no stock"}],"empty":{}}');
});

test.run();
