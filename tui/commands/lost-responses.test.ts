import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { adminToken } from '../../broker/test/rig/test-users.ts';
import { withLostResponses } from '../client/test/with-lost-responses.ts';
import { password, runUntilError, withCommands } from './test/with-commands.ts';

const commands = [
  'register eve --password-stdin --if-not-exists',
  'queue create q --if-not-exists',
  'topic create t --if-not-exists',
  'sub create s t/# --if-not-exists',
  'schedule create tick 1 --queue q --every 1h --if-not-exists',
  'schedule rm tick --yes --if-exists',
  'sub rm s --yes --if-exists',
  'topic rm t --yes --if-exists',
  'queue rm q --yes --if-exists',
];

test('--if-not-exists and --if-exists succeed when the first response is lost', () =>
  withCommands(({ url, directory, run }) =>
    withLostResponses(url, async (proxy, lost) => {
      const token = await adminToken(url, join(directory, 'data'));
      for (const command of commands) {
        const before = lost.size;
        const { exitCode, err } = await run(`${command} --url ${proxy} --token ${token}`, {
          stdin: password,
        });
        assert.is(exitCode, 0, `${command}: ${err}`);
        assert.ok(lost.size > before, `${command} lost no response`);
      }
    }),
  ));

test('after a lost response, only a command that takes an idempotency key advises one', () =>
  withCommands(async () => {
    await using server = createServer((request) => request.socket.destroy());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

    for (const [command, said] of Object.entries({
      'login ana --password-stdin': /^chasqui: The login got no response(?!.*idempotency)/m,
      'queue create q': /^chasqui: The answer was lost(?!.*idempotency)/m,
      'queue send q 1': /Sending again may create a duplicate/,
      'queue send q 1 --idempotency-key k': /again with the same --idempotency-key/,
    })) {
      const { err } = await runUntilError(/outcome_unknown/, `${command} --url ${url}`, {
        stdin: password,
      });
      assert.match(err, said, err);
    }
  }));

test.run();
