import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { startCommandLine, withCommands } from '../test/with-commands.ts';

test('queue send --wait prints the output of the program that queue work --results ran', () =>
  withCommands(async ({ run }) => {
    await run('queue create jobs');
    const worker = run([
      'queue',
      'work',
      'jobs',
      '--results',
      '--count',
      '4',
      '--',
      'tr',
      'a-z',
      'A-Z',
    ]);
    const one = await run('queue send jobs hello --wait');
    assert.equal([one.exitCode, one.out], [0, 'HELLO\n']);
    assert.is((await run('queue send jobs --lines - --wait', { stdin: 'a\nb\n' })).out, 'A\nB\n');
    const json = await run('queue send jobs [12345678901234567890] --wait --json');
    assert.match(
      json.out,
      /"state":"acked","contentType":"application\/json","result":\[12345678901234567890\]}/,
    );
    assert.is((await worker).exitCode, 0);
  }));

test('output beyond 64 KiB makes a dead letter, and the sender fails with the reason', () =>
  withCommands(async ({ run }) => {
    await run('queue create jobs');
    const worker = run('queue work jobs --results --count 1 -- head -c 65537 /dev/zero');
    const { exitCode, out, err } = await run('queue send jobs 1 --wait');
    assert.equal([exitCode, out], [6, '']);
    assert.match(err, /is a dead letter.*at most 64 KiB.*not_acked/);
    assert.match((await worker).err, '0 done, 0 given back, 1 dead letter');
  }));

test('message wait and message status show the result of queue ack --result', () =>
  withCommands(async ({ run }) => {
    await run('queue create jobs');
    const { id } = (await run('queue send jobs 1')).rows[0];
    assert.is((await run(`message wait ${id} --timeout 50ms`)).exitCode, 8);
    const waiting = run(`message wait ${id}`);
    const { lease } = (await run('queue receive jobs')).rows[0];
    await run(`queue ack jobs ${lease} --result {"sum":3}`);
    assert.is((await waiting).out, '{"sum":3}\n');
    const [{ payload, result }] = (await run(`message status ${id}`)).rows;
    assert.equal([payload, result], [1, { sum: 3 }]);
  }));

test('message status and a wait in a terminal show the progress of a leased message, with unsafe characters escaped', () =>
  withCommands(async ({ run }) => {
    await run('queue create jobs');
    await run('queue send jobs 1');
    const { id, lease } = (await run('queue receive jobs')).rows[0];
    await run(['queue', 'extend', 'jobs', lease, '--progress', '{"step":"a\u009b"}']);
    assert.match(
      (await run(`message status ${id}`, { terminal: { stdout: true } })).out,
      'progress {"step":"a\\u009b"}',
    );
    const { shell, ended } = startCommandLine(`message wait ${id}`, { terminal: { stderr: true } });
    await waitUntil('the wait shows the progress', () =>
      shell.err().includes(`${id}: progress {"step"`),
    );
    await run(`queue ack jobs ${lease}`);
    assert.is((await ended).exitCode, 0);
  }));

test('a wait says that it retries, and names no time limit that it does not have', async () => {
  await using node = createServer((request) => request.destroy()).listen(0, '127.0.0.1');
  await once(node, 'listening');
  const url = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
  const { shell, ended } = startCommandLine(`message wait 7-1 --url ${url} --token x`);
  await waitUntil('the retry is noted', () => shell.err() !== '');
  shell.interrupt();
  assert.match((await ended).err, /^.*; trying again\n/);
});

test('an unknown message is reported in one sentence', () =>
  withCommands(async ({ run }) => {
    assert.match(
      (await run('message wait 99-1')).err,
      /^chasqui: 99-1: There is no such message, it is not/,
    );
  }));

test('a result cannot send control sequences to the terminal', () =>
  withCommands(async ({ run }) => {
    await run('queue create jobs');
    const { id } = (await run('queue send jobs 1')).rows[0];
    const { lease } = (await run('queue receive jobs')).rows[0];
    await run(['queue', 'ack', 'jobs', lease, '--result', 'red\x1b[31m']);
    for (const command of ['wait', 'wait --json', 'status']) {
      const { out } = await run(`message ${command} ${id}`, { terminal: { stdout: true } });
      assert.ok(out.includes('red') && !out.includes('\x1b[31m'), out);
    }
  }));

test.run();
