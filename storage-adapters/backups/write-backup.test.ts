import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryFolder } from '../../broker/test/rig/temporary-folder.ts';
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
  withTemporaryFolder(async (folder) => {
    const to = join(folder, 'new.db');
    const first = await beginBackup(to, 'first');
    assert.match(await beginBackup(to, 'second').then(String, String), 'Another backup is writing');
    await (await beginBackup(join(folder, 'other.db'), 'other')).finish();
    assert.is(readFileSync(`${to}.unfinished`, 'utf8'), 'first');

    await first.finish();
    assert.is(readFileSync(to, 'utf8'), 'first');
    assert.equal(readdirSync(folder).sort(), ['new.db', 'other.db']);
  }));

test('a backup deletes the killed drafts in its directory, whatever their names, and nothing else', () =>
  withTemporaryFolder(async (folder) => {
    const others = ['monday.db', 'notes.20270104.unfinished', 'other.db.unfinished'];
    const killed = [
      'monday.db.unfinished',
      'monday.db.unfinished-journal',
      'monday.db.unfinished.writer.lock',
      'today.db.unfinished',
    ];
    for (const name of [...others, ...killed]) {
      writeFileSync(join(folder, name), '');
    }

    await (await beginBackup(join(folder, 'today.db'), 'today')).finish();
    assert.equal(readdirSync(folder).sort(), [...others, 'today.db']);
  }));

test.run();
