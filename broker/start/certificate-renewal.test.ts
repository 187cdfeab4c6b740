import { X509Certificate } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { CertificateRenewal } from './certificate-renewal.ts';

interface Rig {
  readonly renewal: CertificateRenewal;
  readonly cert: string;
  readonly key: string;
  /** Codes of events, and other lines of the log. */
  readonly logged: string[];
  readonly taken: string[];
}

/** Watches a certificate whose reload fails when its key file says "rubbish". */
function withRenewal(pollMs: number, body: (rig: Rig) => Promise<void> | void): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const { cert, key } = makeDevCertificates({
      directory,
      nodes: ['n1'],
      now: Date.now(),
    }).nodes.get('n1')!;
    const logged: string[] = [];
    const log = { info: (text: string) => logged.push(text) };
    const renewal = new CertificateRenewal(log as never, (code) => logged.push(code), pollMs);
    const taken: string[] = [];
    const reload = () => {
      const text = readFileSync(key, 'utf8');
      if (text === 'rubbish') {
        throw new TypeError('rubbish');
      }
      taken.push(text);
    };
    try {
      renewal.add({ key, certificates: { 'tls-cert': cert }, reload });
      await body({ renewal, cert, key, logged, taken });
    } finally {
      renewal.close();
    }
  });
}

test('a certificate is reloaded when a file changes, and an invalid one is reported', () =>
  withRenewal(20, async ({ key, logged, taken }) => {
    await waitUntil('it is reported', () => {
      // A change before the watcher's first poll goes unnoticed.
      writeFileSync(key, 'rubbish');
      return logged.length > 0;
    });
    assert.is(logged[0], 'certificate_refused');
    writeFileSync(key, 'good');
    await waitUntil('it is taken', () => taken.length > 0);
    // The watcher may see the truncation and the write as two changes.
    assert.equal([...new Set(taken)], ['good']);
    assert.not(logged.includes('certificate_renewed'), 'the certificate is still the same');
  }));

test('renewAll reloads every certificate, and reports a renewal only for one that has changed', () =>
  withRenewal(3_600_000, ({ renewal, cert, key, logged, taken }) => {
    renewal.renewAll();
    assert.is(taken.length, 1);
    assert.match(logged.splice(0).join(), /^no certificate has changed; .*restart the node$/);

    renewal.add({ key, certificates: { 'peer-cert': cert }, reload: () => taken.push('peer') });
    makeDevCertificates({
      directory: dirname(cert),
      nodes: ['n1'],
      hosts: ['new'],
      now: Date.now(),
    });
    renewal.renewAll();
    assert.is(taken.length, 3);
    assert.equal(logged, ['certificate_renewed']);

    renewal.close();
    renewal.renewAll();
    assert.is(taken.length, 3);
    assert.is(logged.at(-1), 'there is no certificate to read again');
  }));

test('a changed CA file is reported with its own name, and with the end of its new CA', () =>
  withTemporaryDirectory(async (directory) => {
    const { ca, nodes } = makeDevCertificates({ directory, nodes: ['n1'], now: Date.now() });
    const { cert, key } = nodes.get('n1')!;
    const other = makeDevCertificates({ directory: join(directory, 'other'), nodes: [], now: 0 });
    const added = new X509Certificate(readFileSync(other.ca));
    const reported: unknown[] = [];
    const renewal = new CertificateRenewal({} as never, (...event) => reported.push(event));
    renewal.add({ key, certificates: { 'tls-cert': cert, 'tls-ca': ca }, reload: () => {} });

    appendFileSync(ca, added.toString());
    renewal.renewAll();
    writeFileSync(ca, 'rubbish');
    renewal.renewAll();
    renewal.close();

    assert.equal(reported, [
      ['certificate_renewed', { file: ca, validTo: added.validTo }],
      ['certificate_refused', { file: ca, reason: 'the file has no certificate' }],
    ]);
  }));

test.run();
