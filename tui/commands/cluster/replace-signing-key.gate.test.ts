import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PacketClient } from '../../../broker/test/mqtt/packet-client.ts';
import { followEvents } from '../../../broker/test/rig/http/follow-events.ts';
import { adminToken } from '../../../broker/test/rig/test-users.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { ContextStore } from '../../client/contexts/context-store.ts';
import { password, startCommandLine, withCommands } from '../test/with-commands.ts';

const replace = 'cluster replace-key --yes';

test('only a logged-in admin who confirms replaces the key', () =>
  withCommands(async ({ run, directory }) => {
    assert.match((await run(replace)).err, 'Only an admin may do this.');
    await run(`login --data ${directory}/data`);
    const { token } = (await run('token create all --admin --publish --consume')).rows[0];
    assert.match((await run(`${replace} --token ${token}`)).err, 'No token may do this');
    assert.match((await run('cluster replace-key')).err, 'needs --yes');
    assert.is((await run(`whoami --token ${token}`)).exitCode, 0);
  }));

test('the command says what has ended, and the admin logs in through the data directory again, twice', () =>
  withCommands(async ({ run, directory }) => {
    await run('token create shop --publish');
    await run('token create sensor --publish --short');
    await run(`login --data ${directory}/data`);
    const { out } = await run(replace, { terminal: { stdout: true } });
    assert.match(out, /log in again.*token create:\n {2}shop of ana .*1 short token\./s);
    assert.match((await run('whoami --context bob')).err, 'login');
    assert.is((await run(`login --data ${directory}/data`)).exitCode, 0);
    assert.equal((await run(replace)).rows[0].endedTokens, []);
    await run(`login --data ${directory}/data`);
    const { rows } = await run('cluster events');
    assert.is(rows.filter(({ code }) => code === 'signing_key_replaced').length, 2);
  }));

test('a new key stops the schedules and webhooks of signed tokens, but not those of short tokens or logins', () =>
  withCommands(
    async ({ run, directory, url }) => {
      const secret = `whsec_${randomBytes(32).toString('base64')}`;
      const logIn = `login --data ${directory}/data`;
      await run(logIn);
      const withToken = async (options: string) =>
        ` --token ${(await run(`token create ${options} --admin --publish --consume`)).rows[0].token}`;
      const makers = {
        signed: await withToken('signed'),
        short: await withToken('short --short'),
        login: '',
      };
      for (const [name, maker] of Object.entries(makers)) {
        await run(`queue create ${name} --webhook ${url}/hook --webhook-secret ${secret}${maker}`);
        await run(`schedule create ${name} --queue ${name} --every 1d ping${maker}`);
      }
      await run(replace);
      await run(logIn);
      for (const name of Object.keys(makers)) {
        const { stopped } = (await run(`schedule info ${name}`)).rows[0];
        assert.is(stopped, name === 'signed' ? 'token_ended' : undefined, name);
        const { webhookStopped } = (await run(`queue info ${name}`)).rows[0];
        assert.is(webhookStopped !== undefined, name === 'signed', name);
      }
    },
    { webhookAllow: ['127.0.0.1'] },
  ));

test('a login through the data directory waits for the new admin.token', () =>
  withCommands(async ({ run, directory, url }) => {
    const file = join(directory, 'data', 'admin.token');
    const old = readFileSync(file, 'utf8');
    await run(`${replace} --url ${url} --token ${await adminToken(url, join(directory, 'data'))}`);
    await waitUntil('the file is new', () => readFileSync(file, 'utf8') !== old);
    const renewed = readFileSync(file, 'utf8');
    writeFileSync(file, old);
    const { ended } = startCommandLine(`login --data ${directory}/data --context owner`);
    await waitUntil(
      'the old token is tried',
      async () => (await new ContextStore().read()).contexts.owner,
    );
    writeFileSync(file, renewed);
    assert.is((await ended).exitCode, 0);
  }));

test('streams, MQTT connections, leases and unfinished requests of signed tokens end, and the others go on', () =>
  withCommands(
    async ({ run, directory, url, addresses }) => {
      await run('queue create q');
      await run('queue send q 1');
      const create = async (words: string): Promise<string> =>
        (await run(`token create ${words}`)).rows[0].token;
      const signed = await create('signed --consume --publish');
      // A lease would wait for another token of its user that may settle it.
      const short = await create('short --watch --publish --short');
      assert.is((await run(`queue receive q --lease 1h --token ${signed}`)).rows.length, 1);
      const follow = (token: string) => followEvents(`${url}/v1/feed?queue=q`, { token });
      const endingStream = await follow(signed);
      const stream = await follow(short);
      const device = (secret: string) =>
        new PacketClient(addresses[1]!).connect({ username: 'ana', password: Buffer.from(secret) });
      const [endingDevice, ...devices] = await Promise.all([signed, short, password].map(device));
      const headers = {
        authorization: `Bearer ${signed}`,
        'content-type': 'application/json',
        expect: '100-continue',
      };
      const unfinished = request(`${url}/v1/queues/q/messages`, {
        method: 'POST',
        headers,
        agent: false,
      });
      await once(unfinished, 'continue');

      await run(`login --data ${directory}/data`);
      await run(replace);

      const [response] = await once(unfinished.end('{"messages":[{"payload":2}]}'), 'response');
      assert.is(response.resume().statusCode, 401);
      await waitUntil('the stream ends', () => endingStream.hasEnded);
      assert.is(await endingDevice!.closed(), 0x87);
      for (const one of devices) {
        await one.ping().then(() => one.disconnect());
      }
      await run(`login --data ${directory}/data`);
      await waitUntil(
        'the lease ends',
        async () => (await run('queue receive q')).rows.length === 1,
      );
      assert.not.ok(stream.hasEnded);
      stream.vanish();
    },
    { listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'] },
  ));

test.run();
