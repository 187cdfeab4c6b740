import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { writePrivateFile } from './write-private-file.ts';

/** Writes two chunks with an event between them, and returns the error's text. */
function writeAround(path: string, event: (stop: AbortController) => void): Promise<string> {
  const stop = new AbortController();
  async function* chunks(): AsyncGenerator<string> {
    yield 'one';
    event(stop);
    yield 'two';
  }
  return writePrivateFile(path, chunks(), stop.signal).then(() => '', String);
}

test('a full disk or an abort leaves no file', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'file');
    const fillDisk = (): never => {
      throw Object.assign(new Error('full'), { code: 'ENOSPC', syscall: 'write' });
    };

    assert.match(await writeAround(path, fillDisk), 'does not fit on its disk');
    assert.match(await writeAround(path, (stop) => stop.abort()), 'abort');
    assert.equal(readdirSync(directory), []);
  }));

test('a file that appears during the save is not replaced', () =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'file');

    assert.match(await writeAround(path, () => writeFileSync(path, 'other')), 'already exists');
    assert.is(readFileSync(path, 'utf8'), 'other');
    assert.equal(readdirSync(directory), ['file']);
  }));

test.run();
