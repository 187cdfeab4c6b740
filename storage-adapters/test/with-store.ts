import * as assert from 'uvu/assert';
import { type FaultProxy, withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import type { StorageOptions } from '../dialects/dialect.ts';
import { openStorage } from '../open-storage.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import type { TestServer } from './server-stores.ts';

export async function emptyDatabase(server: () => Promise<TestServer>, options?: string) {
  const rig = await server();
  const database = await rig.createDatabase(options);
  return { rig, database, url: rig.url(database) };
}

export async function withStore<T>(
  url: string,
  body: (adapter: StorageAdapter) => Promise<T>,
  options: StorageOptions = {},
): Promise<T> {
  const adapter = openStorage(url, options);
  await adapter.open();
  try {
    return await body(adapter);
  } finally {
    await adapter.close();
  }
}

/** Runs `body` with a new store that reaches its database through a proxy. */
export async function withProxiedStore(
  server: () => Promise<TestServer>,
  body: (adapter: StorageAdapter, proxy: FaultProxy) => Promise<void>,
  options: StorageOptions = {},
): Promise<void> {
  const { rig, database } = await emptyDatabase(server);
  await withProxy(`http://127.0.0.1:${rig.port}`, (proxy) => {
    const url = rig.url(database, new URL(proxy.address).host);
    return withStore(url, (adapter) => body(adapter, proxy), options);
  });
}

/** The error message of a store that refuses to open. */
export async function openErrorOf(url: string, options: StorageOptions = {}): Promise<string> {
  const adapter = openStorage(url, options);
  const message = await adapter.open().then(
    () => 'opened',
    (error: Error) => error.message,
  );
  await adapter.close();
  assert.not.match(message, 'of a test'); // The password.
  assert.not.match(message, '\n');
  return message;
}

/**
 * Runs a write that the server refuses again and again, until the store's outage has this reason.
 * Then it stops the store, and resolves with the write's error.
 */
export async function lastingFailure(
  url: string,
  reason: RegExp,
  write: (adapter: StorageAdapter) => Promise<unknown>,
): Promise<Error> {
  const stopping = new AbortController();
  const use = async (adapter: StorageAdapter) => {
    const outcome = write(adapter).catch((error: Error) => error);
    const hasReason = () => reason.test(adapter.outage ?? '');
    await waitUntil(`the store says ${reason}`, hasReason).finally(() => stopping.abort());

    const error = await outcome;
    assert.instance(error, Error);
    return error as Error;
  };
  return withStore(url, use, { acceptWeakDurability: true, waitsUntil: stopping.signal });
}
