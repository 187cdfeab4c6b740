import { Webhook } from 'standardwebhooks';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { requestHeaders } from './request-headers.ts';
import { secret } from './test/with-target.ts';

type Given = Parameters<typeof requestHeaders>;

const payload = Buffer.from('hello');

function headersOf({
  cluster = 'aaaaaaaa',
  group = 1,
  id = '3-7',
  mark = 0,
  attempt = 1,
  headers = [] as object[],
}) {
  const record = { id: group, kind: 'subscription', name: 's', options: { webhook: { secret } } };
  const delivery = { id, mark, attempt, contentType: 'text/plain', key: '', headers, payload };
  return requestHeaders(record as Given[0], delivery as unknown as Given[1], {
    cluster,
    now: Date.now(),
  });
}

test('a retry keeps its webhook id, and another message, subscription or cluster has its own', () => {
  const idOf = (changes: Parameters<typeof headersOf>[0]) => headersOf(changes)['webhook-id'];
  assert.is(idOf({ attempt: 2 }), idOf({}));
  assert.is(new Set([{}, { id: '3-8' }, { group: 2 }, { cluster: 'bbbbbbbb' }].map(idOf)).size, 4);
});

test('the term nonce of a message makes its webhook id unique, and a message without one keeps the form of 0.2.0', () => {
  assert.equal(
    [0, 0xabc].map((mark) => headersOf({ mark })['webhook-id']),
    ['msg_aaaaaaaa_1_3-7', 'msg_aaaaaaaa_1_3-7_abc'],
  );
});

test("a message's valid trace becomes the trace of its request", () => {
  const parent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
  const sent = (own: Record<string, string>) => {
    const all = headersOf({
      headers: Object.entries(own).map(([name, value]) => ({ name, value })),
    });
    return [all.traceparent, all.tracestate, all.baggage];
  };
  assert.equal(sent({ traceparent: parent, tracestate: 'a=1', baggage: 'b=2' }), [
    parent,
    'a=1',
    'b=2',
  ]);
  assert.equal(sent({ traceparent: parent, tracestate: 'a=1\r\nx: y', baggage: 'ñ' }), [
    parent,
    undefined,
    undefined,
  ]);
  assert.equal(sent({ traceparent: 'none', tracestate: 'a=1' }), [undefined, undefined, undefined]);
});

test('the signature fits only its own body and id', () => {
  const headers = headersOf({});
  const verify = (body: Buffer | string, changes = {}) =>
    new Webhook(secret).verify(body, { ...headers, ...changes }, { jsonParse: false });
  verify(payload);
  assert.throws(() => verify('other'));
  assert.throws(() => verify(payload, { 'webhook-id': 'other' }));
});

test('the largest headers of a message are sent whole, so no target acks it without them', () => {
  const value = 'я'.repeat(4_000);
  const headers = headersOf({ headers: [{ name: 'a', value }] });
  assert.is(new URLSearchParams(headers['chasqui-headers']).get('a'), value);
});

test.run();
