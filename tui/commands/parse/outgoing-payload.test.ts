import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CommandError } from '../command-error.ts';
import { looksLikeBrokenJson, outgoingPayload } from './outgoing-payload.ts';

const guessed = { raw: false, contentType: undefined };
const bytes = (text: string) => Buffer.from(text);
const base64 = (text: string) => Buffer.from(text).toString('base64');

test('JSON goes as JSON, in its own text', () => {
  const texts = [
    ' {"n":1}\n',
    '{"id":1688888483063664642,"id":1.10}',
    '6063e25',
    '"text"',
    'null',
    '[\r\n]',
  ];
  for (const text of texts) {
    assert.equal(outgoingPayload(bytes(text), guessed), {
      payloadBase64: base64(text),
      contentType: 'application/json',
    });
  }
});

test('other text goes as text, byte for byte', () => {
  for (const text of ['hello\n', '{"n":', '', '  ', "{'n':1}", '\ufeff{}', 'Grüße']) {
    const sent = { payloadBase64: base64(text), contentType: 'text/plain; charset=utf-8' };
    assert.equal(outgoingPayload(bytes(text), guessed), sent, text);
  }
});

test('invalid UTF-8 is sent as bytes', () => {
  const sent = { payloadBase64: '/wD+', contentType: 'application/octet-stream' };
  assert.equal(outgoingPayload(Uint8Array.of(0xff, 0x00, 0xfe), guessed), sent);
});

test('a content type decides: JSON must be JSON, anything else is bytes', () => {
  const typed = (contentType: string, text: string) =>
    outgoingPayload(bytes(text), { raw: false, contentType });
  for (const type of [
    'application/json',
    'application/cloudevents+json; charset=utf-8',
    'text/csv',
    'application/jsonl',
  ]) {
    assert.equal(typed(type, '1'), { payloadBase64: base64('1'), contentType: type });
  }
  assert.not.throws(() => typed('application/jsonl', 'nope'));
  assert.throws(() => typed('application/json', 'nope'), isUsage);
});

test('raw sends JSON as text and keeps a content type', () => {
  const raw = { payloadBase64: base64('{}'), contentType: 'text/plain; charset=utf-8' };
  assert.equal(outgoingPayload(bytes('{}'), { raw: true, contentType: undefined }), raw);
  const json = { payloadBase64: base64('{}'), contentType: 'application/json' };
  assert.equal(outgoingPayload(bytes('{}'), { raw: true, contentType: 'application/json' }), json);
});

test('JSON that is nested deeper than a node takes is refused', () => {
  assert.throws(
    () => outgoingPayload(bytes('['.repeat(1001) + ']'.repeat(1001)), guessed),
    isUsage,
  );
});

test('text that begins like a list or an object, or is a number that JSON does not have, was perhaps meant as JSON', () => {
  const doubtful = (text: string, options = guessed) =>
    looksLikeBrokenJson(bytes(text), outgoingPayload(bytes(text), options), options);
  for (const text of ['[', ' {"n":1},', '{n:1}', '[1, 2', 'NaN', '-Infinity,']) {
    assert.ok(doubtful(text), text);
    assert.not(doubtful(text, { ...guessed, raw: true }), text);
  }
  for (const text of [
    '[info] started',
    '[2030-01-31] up',
    'Nancy',
    '12 monkeys',
    '"a" is a letter',
    '',
    '{"n":1}',
  ]) {
    assert.not(doubtful(text), text);
  }
});

function isUsage(error: unknown): boolean {
  return error instanceof CommandError && error.code === 'usage';
}

test.run();
