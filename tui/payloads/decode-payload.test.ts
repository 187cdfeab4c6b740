import { gzipSync } from 'node:zlib';
import { encode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { DecodingChoice } from './decode-payload.ts';
import { decodedText } from './decoded-text.ts';
import { DecodingBudget } from './decoding-budget.ts';
import {
  decodingLimits,
  failureReasonOf,
  failureReasons,
  runWithTimeLimit,
} from './decoding-limits.ts';
import { msgpackToJson } from './msgpack.ts';
import { ProtoSchema } from './proto-schema.ts';
import { orderProto, samples } from './test/samples.ts';

const hex = (text: string) => Buffer.from(text, 'hex');
const shown = (bytes: Buffer, subtype = 'octet-stream', choice: DecodingChoice = {}) =>
  decodedText(
    { payloadBase64: bytes.toString('base64'), contentType: `application/${subtype}` },
    choice,
  ) ?? 'plain';

const schema = new ProtoSchema([orderProto]);
const reading = '{"room":"hall","celsius":21.5}';
const oddFields =
  '"max":18446744073709551615,"min":-9223372036854775808,"bin":"hex:00ff","7":"NaN","[1,2]":null,"__proto__":{"é":true},"at":"2030-01-31T12:00:00.000Z"';

test('each usual spelling of a content type chooses its format', () => {
  for (const type of ['msgpack', 'x-msgpack', 'vnd.msgpack', 'X-MsgPack ; v=5', 'vnd.a+msgpack']) {
    assert.is(shown(samples.msgpackReading, type), `[MessagePack] ${reading}`);
  }
  for (const type of ['cbor', 'senml+cbor']) {
    assert.is(shown(samples.cborReading, type), `[CBOR] ${reading}`);
  }
  for (const type of ['protobuf', 'x-protobuf', 'vnd.google.protobuf', 'cloudevents+protobuf']) {
    assert.match(shown(samples.order, type), '[Protobuf');
  }
});

test('without a content type, only a magic number or the user chooses a format', () => {
  assert.is(shown(samples.cborReading), 'plain');
  assert.is(shown(samples.cborReading, 'octet-stream; was="a/cbor"'), 'plain');
  assert.is(shown(samples.cborSelfDescribed), `[CBOR] ${reading}`);
  assert.is(shown(samples.cborReading, undefined, { format: 'cbor' }), `[CBOR] ${reading}`);
});

test('a chosen format leaves JSON, empty payloads and stated formats alone', () => {
  const choice = { format: 'msgpack' } as const;
  assert.is(shown(Buffer.from(reading), undefined, choice), 'plain');
  assert.is(shown(hex(''), undefined, choice), 'plain');
  assert.is(shown(samples.cborReading, 'cbor', choice), `[CBOR] ${reading}`);
});

test('gzip may hold JSON, text, a binary format or unknown bytes', () => {
  assert.is(shown(samples.gzipJson), '[gzip] {"id":12345678901234567890}');
  assert.is(shown(samples.gzipText), '[gzip] hello world');
  assert.is(shown(samples.gzipCbor, 'cbor'), `[gzip+CBOR] ${reading}`);
  assert.is(shown(samples.gzipCbor), `[gzip] hex:${samples.cborReading.toString('hex')}`);
});

test('the header content-encoding names a compression, unless it names a character set', () => {
  const encodedAs = (encoding: string) =>
    decodedText({
      payloadBase64: 'AAAA',
      contentType: '',
      headers: { 'Content-Encoding': encoding },
    });
  assert.is(encodedAs('GZIP'), '[cannot decode gzip: incorrect header check] hex:000000');
  assert.is(encodedAs('zstd'), '[cannot decode zstd: only gzip is supported] hex:000000');
  assert.is(encodedAs('utf-8'), undefined);
});

test('MessagePack and CBOR keep the values and keys that JSON lacks', () => {
  assert.is(
    shown(samples.msgpackOdd, 'msgpack'),
    `[MessagePack] {${oddFields},"own":{"ext(5)":"hex:616263"}}`,
  );
  assert.is(
    shown(samples.cborOdd, 'cbor'),
    `[CBOR] {${oddFields},"own":{"tag(4000)":[-1180591620717411303424,"undefined","simple(99)"]}}`,
  );
});

test('a float of 32 bits shows its shortest decimal', () => {
  assert.is(shown(hex('92ca41aa6666caff7fffff'), 'msgpack'), '[MessagePack] [21.3,-3.4028235e+38]');
  assert.is(shown(hex('fa41aa6666'), 'cbor'), '[CBOR] 21.3');
  assert.is(shown(hex('a1fa3dcccccdd9d9f7fa3dcccccd'), 'cbor'), '[CBOR] {"0.1":0.1}');
  assert.is(shown(hex('82f97e00faff800000'), 'cbor'), '[CBOR] ["NaN","-Infinity"]');
});

test('a float of 64 bits stays exact, also if it would fit into 32', () => {
  const widened = '40354cccc0000000';
  assert.is(shown(hex(`cb${widened}`), 'msgpack'), '[MessagePack] 21.299999237060547');
  assert.is(shown(hex(`fb${widened}`), 'cbor'), '[CBOR] 21.299999237060547');
  assert.match(shown(hex(`82fb${widened}fa41aa6666`), 'cbor'), '[21.299999237060547,');
});

test('an exact number that its encoder stored in a small float keeps its digits', () => {
  assert.is(shown(hex('83f95cb1f97bfff93100'), 'cbor'), '[CBOR] [300.25,65504,0.15625]');
  assert.is(shown(hex('ca4f000000'), 'msgpack'), '[MessagePack] 2147483648');
});

test('CBOR may have maps and strings of indefinite length', () => {
  assert.is(shown(hex('bf616b7f61786179ffff'), 'cbor'), '[CBOR] {"k":"xy"}');
});

test('the check of lengths accepts any valid MessagePack', async () => {
  const isKept = (value: unknown) =>
    msgpackToJson(Buffer.from(encode(value))) === JSON.stringify(value);
  await fc.assert(fc.property(fc.jsonValue({ maxDepth: 4 }), isKept));
  for (const length of [40, 300, 70_000]) {
    assert.ok(isKept(['x'.repeat(length), Array(length).fill(-length), length]));
  }
});

test('Protobuf without a schema shows field numbers', () => {
  assert.is(
    shown(samples.order, 'protobuf'),
    '[Protobuf by field number] {"1":18446744073709551615,"2":"Ada","3":{"1":"EUR","2":499},"4":1,"5":"0x41ab3333"}',
  );
});

test('Protobuf with a schema shows names, exact numbers and the zeros that are not sent', () => {
  assert.is(
    shown(samples.order, 'protobuf; messageType="shop.Order"', { schema }),
    '[Protobuf shop.Order] {"order_id":18446744073709551615,"customer":"Ada","total":{"currency":"EUR","cents":-250},"state":"PAID","weight":21.4}',
  );
  assert.is(
    shown(samples.emptyOrder, 'protobuf', { schema, messageType: 'Order' }),
    '[Protobuf shop.Order] {"order_id":0,"customer":"Bob","state":"NEW","weight":0}',
  );
});

test('Protobuf shows lists, maps, oneofs and the well-known types', () => {
  assert.is(
    shown(samples.details, 'protobuf; proto=shop.Details', { schema }),
    '[Protobuf shop.Details] {"changes":[-9223372036854775808,9007199254740993],"names":{"-9007199254740993":"a"},"counts":{"__proto__":1},"signature":"hex:00ff","phone":0,"at":"2030-01-31T12:00:00Z","extra":{"@type":"type.googleapis.com/shop.Money","value":{"currency":"EUR","cents":-250}},"free":{"a":[1,null]},"wrapped":9007199254740993}',
  );
});

test('a wrong or missing message type hides no field', () => {
  assert.match(shown(samples.order, 'protobuf; proto=shop.Money', { schema }), '"2":"Ada"');
  assert.match(shown(samples.order, 'protobuf; proto=a.B', { schema }), /lacks a\.B.*"2":"Ada"/);
  assert.match(shown(samples.order, 'protobuf', { schema }), /no message type.*"2":"Ada"/);
});

test('a damaged payload shows as bytes, with the reason', () => {
  const whole = { msgpack: samples.msgpackOdd, cbor: samples.cborOdd, gzip: samples.gzipJson };
  for (const [type, bytes] of Object.entries(whole)) {
    for (let length = 1; length < bytes.length; length++) {
      assert.match(shown(bytes.subarray(0, length), type), `${failureReasons.cutShort}] hex:`);
    }
    assert.match(shown(Buffer.concat([bytes, hex('00')]), type), failureReasons.wrongSize);
  }
  assert.match(shown(samples.order.subarray(0, -1), 'protobuf'), failureReasons.cutShort);
  assert.match(shown(hex('a1ff'), 'msgpack'), failureReasons.invalidString);
  assert.match(shown(hex('61ff'), 'cbor'), failureReasons.invalidString);
});

test('decoding stops at the limits of size and depth', () => {
  assert.match(shown(gzipSync(Buffer.alloc(decodingLimits.bytes + 1))), failureReasons.tooLarge);
  assert.match(shown(hex('dcffff'.repeat(100)), 'msgpack'), failureReasons.tooDeep);
  assert.match(shown(hex('81'.repeat(5_000)), 'cbor'), failureReasons.tooDeep);
  assert.match(shown(hex('0b'.repeat(5_000)), 'protobuf'), failureReasons.tooDeep);
  // Each map that is a key doubles the backslashes of the one inside it.
  assert.match(shown(hex('a1'.repeat(40) + '00'.repeat(41)), 'cbor'), failureReasons.tooLarge);
});

test('endless work is interrupted at the time limit', () => {
  const endless = () => {
    for (;;) {
      Math.random();
    }
  };
  assert.throws(
    () => runWithTimeLimit(endless, 1),
    (error: unknown) => failureReasonOf(error) === failureReasons.tooSlow,
  );
});

test('a small payload that expands to too many values is refused in each format', () => {
  const count = decodingLimits.values + 1;
  const length = count.toString(16).padStart(8, '0');
  const cases = [
    ['cbor', `9a${length}${'00'.repeat(count)}`, {}],
    ['msgpack', `dd${length}${'80'.repeat(count)}`, {}],
    ['protobuf', '0a00'.repeat(count), {}],
    ['protobuf', '7a00'.repeat(count), { schema, messageType: 'Order' }],
  ] as const;
  for (const [format, bytes, choice] of cases) {
    // A busy machine may reach the time limit first.
    const reasons = new RegExp(`${failureReasons.tooManyValues}|${failureReasons.tooSlow}`);
    assert.match(shown(gzipSync(hex(bytes)), format, choice), reasons);
  }
});

test('a list stops decoding after a few slow payloads, but never after many quick ones', () => {
  const decodedRows = (rowMs: number, length: number) => {
    let now = 0;
    const budget = new DecodingBudget(() => (now += rowMs));
    const rows = Array.from({ length }, () => shown(samples.cborReading, 'cbor', { budget }));
    return rows.filter((row) => row.startsWith('[CBOR]')).length;
  };
  assert.is(decodedRows(1_500, 20), 2);
  assert.is(decodedRows(4, 1_000), 1_000);
});

test.run();
