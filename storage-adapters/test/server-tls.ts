import { chownSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { type CertificateFiles, makeDevCertificates } from '../../broker/admin/dev-certificates.ts';
import { serverUser } from '../../broker/test/rig/databases/database-process.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, openErrorOf, withStore } from './with-store.ts';

export interface TlsTraits {
  /** The arguments that make the server use this certificate. */
  args(files: CertificateFiles): readonly string[];
  /** Sets whether the server refuses clients without TLS, from its next start on. */
  requireTls(server: TestServer, required: boolean): Promise<unknown>;
  /** Options of a URL that only this kind of server can honour. */
  readonly ownOptions: readonly string[];
  /** The error that a client without TLS gets. */
  readonly refusal: string;
}

export function registerTls(
  test: RegisterTest,
  server: () => Promise<TestServer>,
  traits: TlsTraits,
): void {
  test('a server without TLS is refused when TLS is required', async () => {
    const { url } = await emptyDatabase(server);
    assert.match(
      await openErrorOf(`${url}?sslmode=require`),
      'add ?sslmode=disable if you trust the network',
    );
  });

  test('a server without TLS is used when TLS is only preferred', async () => {
    const { url } = await emptyDatabase(server);
    assert.is(await openErrorOf(`${url}?sslmode=prefer`), 'opened');
  });

  test('the connection is encrypted, and the server must match its certificate', async () => {
    const { rig, database } = await emptyDatabase(server);
    await traits.requireTls(rig, true);
    try {
      await withTemporaryDirectory((directory) =>
        tryCertificates(rig, database, directory, traits),
      );
    } finally {
      await traits.requireTls(rig, false);
      await rig.process.restart();
    }
  });
}

async function tryCertificates(
  rig: TestServer,
  database: string,
  directory: string,
  traits: TlsTraits,
): Promise<void> {
  const make = (host: string) =>
    makeDevCertificates({ directory, nodes: [host], hosts: [host], now: Date.now() });
  const { ca, nodes } = make('localhost');
  const other = make('db.example');
  giveToServer(directory);
  const url = (host: string, query: string) =>
    `${rig.url(database, `${host}:${rig.port}`)}?${query}`;
  const trusted = `sslmode=verify-full&sslrootcert=${ca}`;
  await rig.process.restart(...traits.args(nodes.get('localhost')!));
  const asText = `sslrootcert=${encodeURIComponent(JSON.stringify(readFileSync(ca, 'utf8')))}`;
  const accepted = [...traits.ownOptions, trusted, 'ssl-mode=REQUIRED', 'sslmode=prefer', asText];
  for (const [partition, query] of accepted.entries()) {
    await withStore(url('localhost', query), async (adapter) => {
      await adapter.append([sampleBatch({ partition, from: 0 })]);
      assert.is((await adapter.read(partition, 0, 9, unlimited)).length, 1);
    });
  }
  assert.match(await openErrorOf(url('localhost', 'sslmode=disable')), traits.refusal);
  const wrongCa = `sslrootcert=${other.nodes.get('db.example')!.cert}`;
  for (const query of ['sslaccept=strict', 'sslrootcert=system', `sslmode=require&${wrongCa}`]) {
    assert.match(
      await openErrorOf(url('localhost', query)),
      'the authority of its certificate with ?sslrootcert',
    );
  }
  assert.is(await openErrorOf(url('127.0.0.1', `sslmode=verify-ca&sslrootcert=${ca}`)), 'opened');
  assert.match(
    await openErrorOf(url('127.0.0.1', trusted)),
    /write its name|name the server in the URL as/,
  );
  await rig.process.restart(...traits.args(other.nodes.get('db.example')!));
  assert.match(
    await openErrorOf(url('localhost', trusted)),
    'name the server in the URL as its certificate does',
  );
}

/** Gives the files to the server's user. A server refuses a key that others can read. */
export function giveToServer(directory: string): void {
  const { uid, gid } = serverUser;
  if (uid === undefined) {
    return;
  }
  for (const name of ['.', ...readdirSync(directory)]) {
    chownSync(join(directory, name), uid, gid);
  }
}
