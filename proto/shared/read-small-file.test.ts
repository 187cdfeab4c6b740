import { randomBytes } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readSmallFile } from './read-small-file.ts';

test('a file of 16 MiB is read whole, and one more byte is refused', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'chasqui-'));
  const file = join(directory.path, 'file');
  const bytes = randomBytes(16 * 1024 * 1024);
  writeFileSync(file, bytes);
  assert.ok(readSmallFile(file).equals(bytes));

  writeFileSync(file, 'x', { flag: 'a' });
  assert.throws(() => readSmallFile(file), /file is larger than 16 MiB/);
});

test('a device without an end is refused', () => {
  assert.throws(() => readSmallFile('/dev/zero'), /larger than 16 MiB/);
});

test.run();
