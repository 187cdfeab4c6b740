import { PassThrough } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { startCommandLine, withCommands } from '../test/with-commands.ts';

/** Gives a command one line at a time, and waits for its result while stdin stays open. */
async function feedSlowly(command: string, lines: readonly string[]): Promise<void> {
  const stdin = new PassThrough();
  const { shell, ended } = startCommandLine(command, { stdin });
  for (const [index, line] of lines.entries()) {
    stdin.write(`${line}\n`);
    await waitUntil(
      `${command} has handled line ${index + 1}`,
      () => shell.out().split('\n').length > index + 1,
    );
  }
  stdin.end();
  const { exitCode, err } = await ended;
  assert.is(exitCode, 0, err);
}

test('each line of stdin is sent or settled without waiting for the next', () =>
  withCommands(async ({ run }) => {
    for (const verb of ['ack', 'nack', 'reject', 'extend', 'release']) {
      await run(`queue create ${verb} --lease 1h`);
      await feedSlowly(`queue send ${verb} --lines -`, ['1', '2']);
      const { out } = await run(`queue receive ${verb} --count 2`);
      await feedSlowly(`queue ${verb} ${verb} -`, out.trim().split('\n'));
    }
  }));

test('on a terminal, a sentence says what became of each message', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1h');
    await run('queue send q 1');
    const { lease } = (await run('queue receive q')).rows[0];
    const said = async (verb: string) =>
      (await run(`queue ${verb} q ${lease}`, { terminal: { stdout: true } })).out;
    assert.match(await said('extend'), /^Lease \S+: extended until \S+Z\.\n$/);
    assert.is(await said('reject'), `Lease ${lease}: the message is now a dead letter.\n`);
  }));

test('more leases than fit one request are settled, and so is the line of the largest message', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1h');
    await run('queue send q --lines -', { stdin: '1\n'.repeat(limits.settleMax + 2) });
    const [first, ...others] = (await run(`queue receive q --count ${limits.settleMax + 2}`)).rows;
    await run(`queue ack q - ${first.lease}`, {
      stdin: others.map(({ lease }) => lease).join('\n'),
    });
    await run('queue send q -', { stdin: Buffer.alloc(limits.payloadBytesMax, '"') });
    const { out } = await run('queue receive q');
    const stdin = new PassThrough({ objectMode: true });
    stdin.write(out.slice(0, -9));
    stdin.end(out.slice(-9));
    await run('queue ack q -', { stdin });
    assert.is((await run('queue info q')).rows[0].counts.acked, limits.settleMax + 3);
  }));

test('ack and extend count after the lease with --late', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1s --retry-delay 1h');
    await run('queue send q --lines -', { stdin: '1\n2\n' });
    const [first, second] = (await run('queue receive q --count 2')).rows;
    await waitUntil(
      'the leases ran out',
      async () => (await run('queue info q')).rows[0].counts.scheduled === 2,
    );
    assert.is((await run(`queue ack q ${first.lease}`)).exitCode, 6);
    assert.is((await run(`queue ack q ${first.lease} --late`)).rows[0].outcome, 'acked');
    assert.is(
      (await run(`queue extend q ${second.lease} --by 1h --late`)).rows[0].outcome,
      'extended',
    );
    const { ready, leased, scheduled, acked } = (await run('queue info q')).rows[0].counts;
    assert.equal([ready, leased, scheduled, acked], [0, 1, 0, 1]);
  }));

test('nack and reject both take their text as --error or as --reason', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --max-attempts 1');
    for (const words of [
      'nack --error a',
      'nack --reason b',
      'reject --error c',
      'reject --reason d',
    ]) {
      await run('queue send q 1');
      const [{ lease }] = (await run('queue receive q')).rows;
      assert.is((await run(`queue ${words} --error x --reason y q ${lease}`)).exitCode, 2);
      await run(`queue ${words} q ${lease}`);
    }
    const { rows } = await run('queue browse q --state dead');
    assert.is(rows.map(({ error }) => error).join(''), 'abcd');
  }));

test("extend renews a lease for the queue's lease time, and never cuts it to 30 s", () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1h');
    await run('queue send q 1');
    const [received] = (await run('queue receive q')).rows;

    const [extended] = (await run(`queue extend q ${received.lease}`)).rows;
    assert.ok(extended.leaseUntil >= received.leaseUntil, extended.leaseUntil);
  }));

test('the numbers of a progress reach REST unchanged', () =>
  withCommands(async ({ run, url }) => {
    await run('queue create q --lease 1h --dedup-until end');
    await run('queue send q 1 --dedup-id a');
    const [{ id, lease }] = (await run('queue receive q')).rows;
    const [{ token }] = (await run('token create t --consume')).rows;
    const progress = '{"row":1234567890123456789,"of":[1e999,0.5]}';
    await run(`queue extend q ${lease} --progress ${progress}`);

    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const ends = { method: 'POST', body: JSON.stringify({ ids: [id], waitMs: 0 }) };
    for (const [path, request] of [
      [`messages/${id}`, {}],
      ['queues/q/job?dedupId=a', {}],
      ['messages/ends', ends],
    ] as const) {
      const response = await fetch(`${url}/v1/${path}`, { headers, ...request });
      assert.match(await response.text(), progress);
    }
  }));

test.run();
