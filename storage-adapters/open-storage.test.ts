import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../broker/test/rig/temporary-directory.ts';
import { openStorage } from './open-storage.ts';
import { StorageError } from './storage-adapter.ts';

function refusal(url: string): string {
  try {
    openStorage(url);
  } catch (error) {
    assert.instance(error, StorageError);
    assert.is((error as StorageError).code, 'invalid');
    return (error as StorageError).message;
  }
  return 'accepted';
}

test('the scheme picks the adapter', async () => {
  assert.is(openStorage('memory:').supports.durable, false);
  for (const scheme of ['postgres', 'postgresql', 'mysql', 'mariadb']) {
    assert.is(openStorage(`${scheme}://chasqui@localhost/store`).supports.freeBytes, false);
  }
  await withTemporaryDirectory(async (directory) => {
    const adapter = openStorage(`sqlite:${join(directory, 'deeper', 'still', 'store.db')}`);
    assert.is(adapter.supports.durable, true);
    await adapter.open();
    await adapter.close();
  });
});

test('another scheme is refused, naming those there are and never a password', () => {
  const message = refusal('oracle://chasqui:secret@db/store');
  const known = 'memory:, sqlite:, postgres:, postgresql:, mysql:, mariadb:';
  assert.is(
    message,
    `there is no store of the kind "oracle:"; a store begins with one of ${known} or needs --plugin`,
  );
  for (const url of ['', 'store.db', 'constructor:', '__proto__:', 'SQLITE:x']) {
    assert.match(refusal(url), 'no store of');
  }
});

test('a path that names no file is refused', () => {
  for (const url of ['sqlite:', 'sqlite:folder/', 'sqlite:a\0b']) {
    assert.match(refusal(url), 'needs the path of a file');
  }
  assert.match(refusal('sqlite::memory:'), 'say "memory:"');
  assert.match(refusal('memory:x'), 'takes nothing after it');
});

test.run();
