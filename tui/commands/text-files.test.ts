import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../broker/admin/dev-certificates.ts';
import { readServerTls } from '../../broker/listeners/address-and-tls-setup.ts';
import { readPeerTls, readSettingFiles } from '../../broker/start/read-credential-files.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { groupOptions } from '../../proto/options.ts';
import { readCaCertificates } from '../client/contexts/context-store.ts';
import { readFlags } from './flags-from-option-tables.ts';
import { readSecret } from './serve/cluster-options.ts';

/** A text in UTF-8, in each encoding with a byte order mark, and with each line end. */
function formsOf(text: string): Buffer[] {
  const texts = ['\n', '\r\n', '\r'].map((end) => text.replaceAll('\n', end));
  return texts.flatMap((one) => [
    Buffer.from(one),
    Buffer.from(`\ufeff${one}`),
    Buffer.from(`\ufeff${one}`, 'utf16le'),
    Buffer.from(`\ufeff${one}`, 'utf16le').swap16(),
  ]);
}

/** Saves a text in each form, and expects `read` to give the same for all. */
const readsAs = (expected: unknown, text: string, read: (file: string) => unknown) =>
  withTemporaryDirectory(async (directory) => {
    for (const [index, bytes] of formsOf(text).entries()) {
      writeFileSync(join(directory, 'file'), bytes);
      assert.equal(await read(join(directory, 'file')), expected, `form ${index}`);
    }
  });

test('certificates and keys are read in each encoding and with each line end', () =>
  withTemporaryDirectory(async (directory) => {
    const { ca, nodes } = makeDevCertificates({ directory, nodes: ['n1'], now: Date.now() });
    const own = nodes.get('n1')!;
    const [caText, certText, keyText] = [ca, own.cert, own.key].map((file) =>
      readFileSync(file, 'utf8'),
    );
    await readsAs(caText, caText!, readCaCertificates);
    await readsAs(caText, caText!, (file) => readServerTls(own, file).ca);
    await readsAs(caText, caText!, (file) => readPeerTls({ ...own, ca: file }).ca);
    await readsAs(certText, certText!, (cert) => readServerTls({ ...own, cert }).cert);
    await readsAs(keyText, keyText!, (key) => readServerTls({ ...own, key }).key);
  }));

test("a password and a webhook's headers are read in each encoding and with each line end", async () => {
  await readsAs(
    'contraseña',
    'contraseña\n',
    (adminPasswordFile) => readSettingFiles({ adminPasswordFile }).adminPassword,
  );
  const headersIn = (file: string) =>
    readFlags(groupOptions, { webhookHeader: [`@${file}`] }).webhookHeaders;
  await readsAs({ 'X-One': '1', 'X-Two': '2' }, 'X-One: 1\nX-Two: 2\n', headersIn);
});

test('a file that is not text is refused with its line and the cause', () =>
  withTemporaryDirectory((directory) => {
    const file = join(directory, 'file');
    const text = 'first\r\ncontraseña\r\n';
    const unmarked = /line 1 has a NUL byte, as in UTF-16 without a byte order mark; save/;
    const refusals = [
      [Buffer.from('only letters', 'utf16le'), unmarked],
      [Buffer.from(text, 'utf16le').swap16(), unmarked],
      [Buffer.from(text, 'latin1'), /line 2 is not valid UTF-8; save/],
      [Buffer.from(`\ufeff${text}\ud800`, 'utf16le'), /line 3 is not valid UTF-16LE; save/],
    ] as const;
    for (const [bytes, message] of refusals) {
      writeFileSync(file, bytes);
      assert.throws(() => readSettingFiles({ adminPasswordFile: file }), message);
      assert.throws(() => readFlags(groupOptions, { webhookHeader: [`@${file}`] }), message);
      assert.throws(() => readCaCertificates(file), message);
      assert.throws(() => readServerTls({ cert: file, key: file }), message);
    }
  }));

test("an empty file does not remove a webhook's headers", () =>
  withTemporaryDirectory((directory) => {
    const file = join(directory, 'headers');
    writeFileSync(file, '\n');
    assert.throws(() => readFlags(groupOptions, { webhookHeader: [`@${file}`] }), /is empty/);
  }));

test('a secret keeps its inner line ends, and the secret of a cluster keeps all its bytes', () =>
  withTemporaryDirectory(async (directory) => {
    const file = join(directory, 'secret');
    writeFileSync(file, 'first\r\nsecond\r\n');
    assert.is(readSettingFiles({ adminPasswordFile: file }).adminPassword, 'first\r\nsecond');
    assert.is(readSecret(file, ''), 'first\r\nsecond');
    writeFileSync(file, Buffer.from('ab', 'utf16le'));
    assert.is(readSecret(file, ''), 'a\0b\0');
  }));

test.run();
