import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

const terminal = { terminal: { stdout: true } };

const asAdmin = (body: (rig: CommandRig) => Promise<void>) =>
  withCommands(
    async (rig) => {
      await rig.run(`login --data ${join(rig.directory, 'data')}`);
      await body(rig);
    },
    { localAdmin: true },
  );

test('an admin sets and removes quotas, and a user sees their use', () =>
  asAdmin(async ({ run }) => {
    const set = await run('user quota bob --max-bytes 1KiB --max-queues 1', terminal);
    assert.is(set.out, 'Quotas of bob: bytes 1.0 KiB, queues 1, MQTT 5 when full refuse.\n');
    await run('queue create jobs --context bob');
    const { out } = await run('user info --context bob', terminal);
    assert.match(out, /bytes +0 B of 1.0 KiB\nqueues +1 of 1 \(full\)\nschedules +0 \(no limit\)/);
    const refused = await run('queue create more --context bob');
    assert.equal([refused.exitCode, /maxQueues of bob/.test(refused.err)], [9, true]);
    assert.is((await run('user quota bob --max-queues 0 --context bob')).exitCode, 5);
    assert.is((await run('user quota bob')).exitCode, 2);
    assert.is(
      (await run('user quota bob --max-bytes 0 --max-queues 0', terminal)).out,
      'Quotas of bob: none.\n',
    );
  }));

test('definitions carry quotas, also those of the admin who applies them, and only 0 removes one', () =>
  asAdmin(async ({ run }) => {
    const stdin =
      'users:\n  - { name: admin, admin: true, maxSchedules: 9 }\n  - { name: eve, maxBytes: 2GiB }\n';
    assert.match(
      (await run('defs apply - --dry-run', { stdin, ...terminal })).out,
      'maxSchedules: 0 → 9',
    );
    assert.is((await run('defs apply -', { stdin })).exitCode, 0);
    assert.is((await run('defs apply -', { stdin })).err, 'Nothing to change.\n');
    assert.match((await run('defs export')).out, '  - name: eve\n    maxBytes: 2GiB\n');
    await run('defs apply -', { stdin: 'users: [{ name: eve }]' });
    assert.is((await run('user info eve')).rows[0].maxBytes, 2 ** 31);
    await run('defs apply -', { stdin: 'users: [{ name: eve, maxBytes: 0 }]' });
    assert.is((await run('user info eve')).rows[0].maxBytes, undefined);
  }));

test('a choice to wait survives a new limit, an export, and a file without it', () =>
  asAdmin(async ({ run }) => {
    assert.match((await run('user quota bob --mqtt5-when-full wiat')).err, /refuse.*wait/);
    await run('user quota bob --max-bytes 1KiB --mqtt5-when-full wait');
    await run('defs apply -', { stdin: 'users: [{ name: bob, maxBytes: 2KiB }]' });
    assert.match((await run('defs export')).out, '    maxBytes: 2KiB\n    mqtt5WhenFull: wait\n');
    await run('defs apply -', {
      stdin: 'users: [{ name: bob, maxBytes: 2KiB, mqtt5WhenFull: refuse }]',
    });
    assert.match((await run('user info bob', terminal)).out, /MQTT 5 when full +refuse/);
  }));

test.run();
