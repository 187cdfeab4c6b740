import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../offline/dev-certificates.ts';
import { withTemporaryFolder } from '../test/rig/temporary-folder.ts';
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
function withRenewal(lookMs: number, body: (rig: Rig) => Promise<void> | void): Promise<void> {
  return withTemporaryFolder(async (folder) => {
    const { cert, key } = makeDevCertificates({ folder, nodes: ['n1'], now: Date.now() }).nodes.get(
      'n1',
    )!;
    const logged: string[] = [];
    const log = { info: (text: string) => logged.push(text) };
    const renewal = new CertificateRenewal(log as never, (code) => logged.push(code), lookMs);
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
    await waitUntil('it is told', () => {
      // A change before the watcher's first look goes unnoticed.
      writeFileSync(key, 'rubbish');
      return logged.length > 0;
    });
    assert.is(logged[0], 'certificate_refused');
    writeFileSync(key, 'good');
    await waitUntil('it is taken', () => taken.length > 0);
    // The watcher may see the truncation and the write as two changes.
    assert.equal([...new Set(taken)], ['good']);
    assert.is(logged.at(-1), 'certificate_renewed');
  }));

test('renewAll reloads every certificate, changed or not', () =>
  withRenewal(3_600_000, ({ renewal, logged, taken }) => {
    renewal.renewAll();
    assert.is(taken.length, 1);
    assert.equal(logged, ['certificate_renewed']);
    renewal.close();
    renewal.renewAll();
    assert.is(taken.length, 1);
    assert.is(logged.at(-1), 'there is no certificate to read again');
  }));

test('a changed CA file is reported with its own name', () =>
  withTemporaryFolder(async (folder) => {
    const { ca, nodes } = makeDevCertificates({ folder, nodes: ['n1'], now: Date.now() });
    const { cert, key } = nodes.get('n1')!;
    const reported: unknown[] = [];
    const renewal = new CertificateRenewal(
      {} as never,
      (_, facts) => reported.push(Reflect.get(facts, 'file')),
      20,
    );
    const pem = readFileSync(ca);
    renewal.add({
      key,
      certificates: { 'tls-cert': cert, 'mqtt-client-ca': ca },
      reload: () => {},
    });
    await waitUntil('it is reported', () => {
      writeFileSync(ca, pem);
      return reported.length > 0;
    }).finally(() => renewal.close());
    assert.is(reported[0], ca);
  }));

test.run();
