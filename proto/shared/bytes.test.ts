import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { anyCharacter } from '../../broker/test/rig/samples/any-character.ts';
import * as withBuffer from './bytes.ts';

/** Loads a second copy of the module while there is no `Buffer`, as in a browser. */
async function loadWithoutBuffer(): Promise<typeof withBuffer> {
  const { Buffer } = globalThis;
  Object.assign(globalThis, { Buffer: undefined });
  try {
    return await import(new URL('./bytes.js?web', import.meta.url).href);
  } finally {
    Object.assign(globalThis, { Buffer });
  }
}

test('text and bytes convert the same with and without Buffer', async () => {
  const web = await loadWithoutBuffer();
  assert.not(Buffer.isBuffer(web.encodeUtf8('a')));
  const texts = fc.oneof(
    fc.string({ unit: anyCharacter }),
    fc.constantFrom('\ufeffmarked', 'half \ud83d'),
  );
  await fc.assert(
    fc.property(texts, fc.uint8Array({ minLength: 1 }), (text, whole) => {
      const bytes = whole.subarray(1);
      const results = [web, withBuffer].map((one) => [
        [...one.encodeUtf8(text)],
        one.utf8Length(text),
        one.decodeUtf8(one.encodeUtf8(text)),
        one.decodeUtf8(bytes, 1, 5),
        one.encodeBase64(bytes),
        [...one.decodeBase64(one.encodeBase64(bytes))],
        [...one.joinBytes([bytes, whole])],
      ]);
      assert.equal(results[0], results[1]);
    }),
  );
});

test('a byte order mark at the start of a payload is kept', () => {
  assert.is(withBuffer.decodeUtf8(Buffer.from('\ufeffa')), '\ufeffa');
});

test('base64 is read as Buffer reads it: in either alphabet, with line breaks, or cut off', async () => {
  const digits = fc.string({ unit: fc.constantFrom(...'Ae9+/-_\r\n') });
  await fc.assert(
    fc.property(digits, fc.constantFrom('', '=', '==\n'), (text, padding) => {
      assert.equal(withBuffer.decodeBase64(text + padding), Buffer.from(text + padding, 'base64'));
    }),
  );
});

test('random ids differ, and have 22 characters that are safe in a URL', () => {
  const ids = new Set(Array.from({ length: 100 }, withBuffer.randomId));
  assert.is(ids.size, 100);
  for (const id of ids) {
    assert.match(id, /^[\w-]{22}$/);
  }
});

test.run();
