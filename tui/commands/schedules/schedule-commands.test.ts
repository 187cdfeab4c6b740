import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../client/client.ts';
import { payloadBytes } from '../../client/receive/payload-bytes.ts';
import { withCommands } from '../test/with-commands.ts';

const terminal = { terminal: { stdout: true } };

test('the commands create, show, change, pause, run and delete a schedule', () =>
  withCommands(async ({ run }) => {
    await run('queue create reports');
    const payload = '{"n":12345678901234567890}';
    const create = [
      ...'schedule create leap --queue reports --timezone America/Lima --cron'.split(' '),
      '0 3 29 2 *',
    ];
    const same = [...create, '--key', 'k', '--ttl', '1h', '--header', 'a=\u001b[2J', payload];
    const created = await run(same, terminal);
    assert.match(
      created.out,
      /^Schedule leap created. Next run: (2\d+-02-29T08:00:00.000Z(, then |\.\n$)){3}/,
    );
    const again = 'schedule create leap --queue reports --every 1h x';
    assert.is((await run(again)).exitCode, 6);
    assert.is((await run(`${again} --if-not-exists`)).exitCode, 6);
    assert.match(
      (await run([...same, '--if-not-exists'], terminal)).out,
      /^Schedule leap exists already/,
    );
    await run('schedule run leap');
    const listed = await run('schedule ls', terminal);
    assert.match(listed.out, /\nleap +reports +0 3 29 2 \* America\/Lima +in \w+ +\w+ ago\n/);
    await run('queue purge reports --yes');
    await run(['schedule', 'update', 'leap', '--every', '1d', '--key', '', '--priority', '9']);
    await run('schedule pause leap');
    const { id } = (await run('schedule run leap')).rows[0];
    const { out } = await run('schedule info leap', terminal);
    for (const line of [
      'when +every 1d',
      'next +paused',
      `by hand, sent ${id}`,
      'options +time to live 1h, priority 9',
    ]) {
      assert.match(out, new RegExp(`${line}\n`));
    }
    assert.ok(out.includes(payload) && !out.includes('\u001b[2J'), out);
    assert.match(
      (await run('queue receive reports')).out,
      payload,
      'a change of options keeps the bytes',
    );
    await run(['schedule', 'update', 'leap', '--header', '', 'text']);
    const { message, paused } = (await run('schedule resume leap')).rows[0];
    assert.equal(
      [message.contentType, message.headers, message.priority, paused],
      ['text/plain; charset=utf-8', undefined, 9, false],
    );
    await run('schedule update leap --content-type text/csv');
    assert.is((await run('schedule update leap 1,2')).rows[0].message.contentType, 'text/csv');
    const exits = [];
    for (const line of [
      'update leap',
      'create x --every 1s 1',
      'create x --queue reports --every 1ms 1',
      'rm leap --yes --context bob',
      'rm leap --yes',
      'info leap',
      'rm leap --yes --if-exists',
    ]) {
      exits.push((await run(`schedule ${line}`)).exitCode);
    }
    assert.equal(exits, [2, 2, 2, 5, 0, 4, 0]);
  }));

test('a schedule reads a payload as a send does', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    const stdin = Buffer.from('\ufeff{"n":1}\r\n', 'utf16le');
    const [{ message }] = (await run('schedule create s --queue q --every 1d -', { stdin })).rows;
    assert.equal([message.contentType, message.payload], ['application/json', { n: 1 }]);
    assert.match(
      (await run('schedule update s -', { stdin: '{n:1}' })).err,
      'begins like JSON but is not valid JSON',
    );
    assert.is((await run('schedule update s a --content-type application/json-seq')).exitCode, 0);
  }));

test('a worker gets the messages of a schedule that the SDK created, and a list keeps the bytes of its payload', () =>
  withCommands(async () => {
    await using chasqui = await connect();
    await chasqui.queues.create({ name: 'jobs' });
    const message = { payload: new Blob(['{"n":  1.0}']), contentType: 'application/json' };
    const { nextAt } = await chasqui.schedules.create('poll', {
      queue: 'jobs',
      cron: '* * * * * *',
      message,
    });
    const [received] = await chasqui.queues.messages.receive('jobs', { waitMs: 60_000 });
    assert.equal(received!.headers, { 'chasqui-schedule': 'poll', 'chasqui-due-at': nextAt });
    const [listed] = (await chasqui.schedules.list()).schedules;
    assert.is(String(payloadBytes(listed!.message)), '{"n":  1.0}');
    assert.equal(
      (await chasqui.schedules.update('poll', { message: { payload: [2] } })).message.payload,
      [2],
    );
  }));

test('definitions restart a schedule whose token has ended, or whose queue they create', () =>
  withCommands(async ({ run }) => {
    const schedules = [{ name: 's', queue: 'q', cron: '@yearly', message: { payload: 1 } }];
    const file = { stdin: JSON.stringify({ queues: [{ name: 'q' }], schedules }) };
    const state = async () => (await run('schedule info s', { terminal: { stdout: true } })).out;
    const [{ id, token }] = (await run('token create ci --admin --publish --json')).rows;
    await run(`defs apply - --token ${token}`, file);
    for (const [command, stopped] of [
      [`token rm ${id}`, /next +stopped\nstopped +the token that made it .* can resume it/],
      ['queue rm q --yes', /next +paused\nstopped +its queue was deleted/],
    ] as const) {
      await run(command);
      assert.match(await state(), stopped);
      await run('defs apply -', file);
      assert.not.match(await state(), /stopped|paused/);
      assert.is((await run('defs apply -', file)).err, 'Nothing to change.\n');
    }
    await run('queue rm q --yes');
    await run('queue create q --context bob');
    await run('defs apply -', file);
    assert.match(await state(), /next +paused/);
  }));

test.run();
