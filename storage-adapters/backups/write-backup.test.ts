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

  await begun.promise;
  return {
    finish() {
      mayEnd.resolve();
      return done;
    },
  };
}

test('of two overlapping backups to one name, the first to end publishes its own draft, and stays', () =>
  withTemporaryFolder(async (folder) => {
    const to = join(folder, 'new.db');
    const first = await beginBackup(to, 'first');
    const second = await beginBackup(to, 'second');

    await first.finish();
    assert.match(await second.finish().then(String, String), 'There is a file at');
    assert.is(readFileSync(to, 'utf8'), 'first');
    assert.equal(readdirSync(folder), ['new.db']);
  }));

test('a backup deletes the killed drafts in its directory, whatever their names, and nothing else', () =>
  withTemporaryFolder(async (folder) => {
    const others = ['monday.db', 'notes.20270104.unfinished', 'other.db.unfinished'];
    const killed = [
      'monday.db.draft-0123abcd.unfinished',
      'monday.db.draft-0123abcd.unfinished-journal',
      'monday.db.draft-0123abcd.lock',
      'today.db.draft-ffffffff.unfinished',
      'today.db.unfinished',
    ];
    for (const name of [...others, ...killed]) {
      writeFileSync(join(folder, name), '');
    }

    await (await beginBackup(join(folder, 'today.db'), 'today')).finish();
    assert.equal(readdirSync(folder).sort(), [...others, 'today.db']);
  }));

test.run();
