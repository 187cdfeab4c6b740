import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { lacksLinux, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { spawnChasqui } from '../test/spawn-chasqui.ts';
import { withoutPassword } from './redact-password.ts';

test('the URL of a store is shown without its password, also one that is not escaped', () => {
  for (const [store, shown] of [
    ['sqlite:/srv/a@b#c.db', 'sqlite:/srv/a@b#c.db'],
    ['postgres://ana:secret@db:5432/x?sslmode=require', 'postgres://ana@db:5432/x?sslmode=require'],
    ['postgres://ana:sec@ret@db/x', 'postgres://ana@db/x'],
    ['postgres://ana@db/x', 'postgres://ana@db/x'],
    ['postgres://ana:sec/ret@db/x', 'postgres://…'],
    ['postgres://ana:sec@r/et@db/x', 'postgres://…'],
    ['postgres://ana:sec@r#et', 'postgres://…'],
    ['postgres://ana@db/x?password=secret', 'postgres://…'],
    ['mysql://ana:secret', 'mysql://…'],
  ] as const) {
    assert.is(withoutPassword(store), shown);
  }
});

const onLinux = testUnless(lacksLinux('/proc'));

onLinux('the process list does not show the password of a store', () =>
  withTemporaryDirectory(async (data) => {
    await using database = createServer((socket) => socket.on('error', () => {}).resume()).listen(
      0,
      '127.0.0.1',
    );
    await once(database, 'listening');
    const address = `127.0.0.1:${(database.address() as AddressInfo).port}/x`;
    const store = `postgres://ana:secret@${address}`;
    for (const args of [
      ['serve', '--listen', 'http://127.0.0.1:0', '--data', data, '--store', store],
      ['storage', 'info', `--store=${store}`],
    ]) {
      const { child, pid, ended } = spawnChasqui(args);
      try {
        await Promise.race([once(database, 'connection'), ended]);
        const shown = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
        assert.match(shown, `postgres://ana@${address}`);
        assert.not.match(shown, 'secret');
      } finally {
        child.kill('SIGKILL');
        await ended;
      }
    }
  }),
);

onLinux.run();
