import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../proto/limits.ts';
import { errorBodyText, redirectText } from './error-body-text.ts';
import { secret } from './test/with-target.ts';

const headers = [
  { name: 'Authorization', value: 'Bearer s3cr3t' },
  { name: 'X-Key', value: 'id=7;key=0123456789abcdef;v=1' },
  { name: 'X-Version', value: '2' },
];
const textOf = (body: string) =>
  errorBodyText(body, { url: 'http://127.0.0.1/in/pathtoken123?a=1', secret, headers });

test('a refusal becomes one escaped line that fits into an error', () => {
  assert.is(textOf(' no\r\n\torder \u001b[2J\u202e 2 '), 'no order \\u001b[2J\\u202e 2');
  for (const body of ['\0', '€', 'x😀'].map((text) => textOf(text.repeat(3_000)))) {
    assert.ok(body.isWellFormed() && body.endsWith('…'));
    assert.ok(Buffer.byteLength(`HTTP 500: ${body}`) <= limits.reasonBytesMax);
  }
});

test('a refusal does not repeat a header, the secret or the path, even where it is cut', () => {
  assert.is(textOf('"Bearer s3cr3t" s3cr3t 0123456789abcdef'), '"***" *** ***');
  assert.is(
    textOf(`Cannot POST /in/pathtoken123, expected ${secret}`),
    'Cannot POST /in/***, expected ***',
  );
  assert.not.match(textOf(`${'x'.repeat(192)}0123456789abcdef`), '0123');
});

test('the address of a redirect is whole, but has no query, no password and no secret path', () => {
  const webhook = { url: 'http://shop.example/in/pathtoken123', secret, headers };
  const cases = {
    '/v2/orders': 'http://shop.example/v2/orders',
    'https://www.shop.example/in/pathtoken123': 'https://www.shop.example/***',
    'https://ana:s3@login.example/?next=%2Fin%2Fpathtoken123': 'https://login.example/',
    '/\u001b[2J': 'http://shop.example/%1B[2J',
    'http://': undefined,
    'mailto:ana@shop.example': undefined,
  };
  for (const [location, shown] of Object.entries(cases)) {
    assert.is(redirectText(location, webhook), shown);
  }
});

test.run();
