import * as assert from 'uvu/assert';
import { type FaultProxy, withProxy } from '../../broker/test/rig/with-proxy.ts';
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
export async function refusal(url: string): Promise<string> {
  const adapter = openStorage(url);
  const message = await adapter.open().then(
    () => 'opened',
    (error: Error) => error.message,
  );
  await adapter.close();
  assert.not.match(message, 'of a test'); // The password.
  assert.not.match(message, '\n');
  return message;
}
