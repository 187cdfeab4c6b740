import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../test/with-commands.ts';

const terminal = { terminal: { stdout: true } };

test('a token with --see shows counts and causes, but neither sends nor shows a payload', () =>
  withCommands(async ({ run }) => {
    await run('queue create bills --private yes --max-attempts 1');
    await run('schedule create poll --queue bills --cron @yearly "secret"');
    const [{ id }] = (await run('queue send bills "secret"')).rows;
    const [{ lease }] = (await run('queue receive bills')).rows;
    await run(`queue nack bills ${lease} --error secret`);
    const [{ token, rights }] = (await run('token create monitor --see')).rows;
    assert.equal(rights, []);
    assert.match((await run('token ls', terminal)).out, /monitor +\* +see /);

    for (const command of ['queue info bills', 'queue why bills', 'why']) {
      const { out } = await run(`${command} --token ${token}`);
      assert.match(out, 'dead', command);
      assert.not.match(out, 'secret', command);
    }
    assert.not.match((await run(`schedule ls --token ${token}`)).out, 'secret');

    const refused = [
      'queue send bills 1',
      'queue receive bills',
      'queue browse bills --state dead',
      'queue pause bills',
      'queue create other',
      'schedule info poll',
      `message status ${id}`,
    ];
    for (const command of refused) {
      const { err } = await run(`${command} --token ${token}`);
      assert.match(err, /forbidden|message_not_found/, command);
    }
  }));

test('--see takes nothing from the other permissions of a token', () =>
  withCommands(async ({ run }) => {
    assert.equal((await run('token create shop --see --publish')).rows[0].rights, ['publish']);
  }));

test.run();
