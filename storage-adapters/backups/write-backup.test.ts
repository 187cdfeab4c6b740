import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { writeBackup } from './write-backup.ts';

const quietly = { signal: new AbortController().signal, onProgress: () => {} };

/** Starts a backup of this text, which stays unfinished until `finish` is called. */
async function beginBackup(to: string, text: string) {
  const begun = Promise.withResolvers<void>();
  const mayEnd = Promise.withResolvers<void>();
  const copy = (draft: string) => {
    writeFileSync(draft, text);
    begun.resolve();
    return mayEnd.promise;
  };
  const done = writeBackup({ bytes: 1, isSizeKnown: true, disk: undefined, copy }, to, quietly);

  await Promise.race([begun.promise, done]);
  return {
    finish() {
      mayEnd.resolve();
      return done;
    },
  };
}

test('a second backup to the same name is refused, and the first publishes its own draft', () =>
  withTemporaryDirectory(async (directory) => {
    const to = join(directory, 'new.db');
    const first = await beginBackup(to, 'first');
    assert.match(await beginBackup(to, 'second').then(String, String), 'Another backup is writing');
    await (await beginBackup(join(directory, 'other.db'), 'other')).finish();
    assert.is(readFileSync(`${to}.unfinished`, 'utf8'), 'first');

    await first.finish();
    assert.is(readFileSync(to, 'utf8'), 'first');
    assert.equal(readdirSync(directory).sort(), ['new.db', 'other.db']);
  }));

test('a backup deletes the killed drafts in its directory, whatever their names, and nothing else', () =>
  withTemporaryDirectory(async (directory) => {
    const others = ['monday.db', 'notes.20270104.unfinished', 'other.db.unfinished'];
    const killed = [
      'monday.db.unfinished',
      'monday.db.unfinished-journal',
      'monday.db.unfinished.writer.lock',
      'today.db.unfinished',
    ];
    for (const name of [...others, ...killed]) {
      writeFileSync(join(directory, name), '');
    }

    await (await beginBackup(join(directory, 'today.db'), 'today')).finish();
    assert.equal(readdirSync(directory).sort(), [...others, 'today.db']);
  }));

test.run();
