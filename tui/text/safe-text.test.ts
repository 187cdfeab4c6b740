import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { anyCharacter } from '../../broker/test/rig/samples/any-character.ts';
import { safeJson, safeLines, safeText } from './safe-text.ts';

test('ordinary text of any script passes unchanged', () => {
  for (const text of ['', 'plain ~text~', 'Grüße, 世界, नमस्ते, مرحبا', '👍🏽 🇵🇪', 'e\u0301', '␛']) {
    assert.is(safeText(text), text);
  }
});

test('C0 controls and DEL become their pictures', () => {
  assert.is(safeText('\u001b[31mred\u0007\n\t\0\u007f'), '␛[31mred␇␊␉␀␡');
});

test('C1 controls, bidi controls, zero-width, invisible and tag characters become visible', () => {
  for (const code of [
    0x80, 0x9b, 0x9f, 0xad, 0x61c, 0x200b, 0x200d, 0x202e, 0x2028, 0x2066, 0xfeff, 0xe0041, 0xfffb,
  ]) {
    assert.is(safeText(`a${String.fromCodePoint(code)}b`), 'a�b', code.toString(16));
  }
});

test('lone surrogates become visible and pairs stay', () => {
  assert.is(safeText('a\ud83db\udc4dc👍'), 'a�b�c👍');
});

test('no text can bring a control character through', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: anyCharacter }), (text) => {
      assert.not.match(safeText(text), /[\p{Cc}\p{Bidi_Control}\p{Cs}]/u);
      assert.is(safeText(safeText(text)), safeText(text));
    }),
  );
});

test('line feeds and tabs stay, every other control is shown', () => {
  assert.is(safeLines('a\tb\nc\r\u001b[2J\n'), 'a\tb\nc␍␛[2J\n');
});

test('hostile text is one harmless line and parses to the same value', () => {
  const value = {
    'key\u009b':
      '\u001b[2J \u0007 \r\n \u007f \u0085 \u009b31m \u202edcba\u202c \u2066x\u2069 \u2028 \u200b \u{e0041} \ufeff',
  };
  const line = safeJson(value);
  assert.is(safeText(line), line);
  assert.equal(JSON.parse(line), value);
});

test('every one of the first 65,536 characters comes back', () => {
  const text = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code)).join('');
  assert.is(JSON.parse(safeJson(text)), text);
});

test('a value that JSON cannot hold becomes null', () => assert.is(safeJson(undefined), 'null'));

test.run();
