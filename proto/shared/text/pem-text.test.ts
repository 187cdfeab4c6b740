import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { certificatesOf, readPemSetting } from './pem-text.ts';

const block = (label: string, letter: string) =>
  `-----BEGIN ${label}-----\n${letter.repeat(64)}\nn+/r${letter}w==\n-----END ${label}-----\n`;
const two = block('CERTIFICATE', 'n') + block('CERTIFICATE', 'B');

test('certificates are read however a form, a shell or an editor has changed their lines', () => {
  for (const end of ['\n', '\r\n', '\r', '\\n', '\\r\\n', '\\\\n', ' ', '', '\n    ']) {
    const text = two.replaceAll('\n', end);
    for (const form of [text, `\ufeff${text}`, `"${text}"`, `'${text}'`, `subject=CA\n${text}`]) {
      assert.is(certificatesOf(form), two, JSON.stringify(form));
    }
  }
});

test('a key beside the certificates is dropped', () => {
  assert.is(certificatesOf(block('PRIVATE KEY', 'K') + two), two);
});

test('text without a certificate, or with a broken one, is refused and never taken for a file', () => {
  const broken = [two.slice(0, -10), two.slice(0, 27), two.replace('nnn', 'n…n')];
  for (const text of [...broken, block('PRIVATE KEY', 'K')]) {
    assert.throws(() => readPemSetting(text, () => new Uint8Array()), /must be whole/);
  }
});

test.run();
