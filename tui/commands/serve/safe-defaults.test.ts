import { once } from 'node:events';
import { request } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { whileRunning } from '../test/while-running.ts';
import { closedUrl, password, type StartedCommand, withCommands } from '../test/with-commands.ts';

const nodeArgs = (directory: string) => [
  `--data=${join(directory, 'own')}`,
  '--listen=http://127.0.0.1:0',
  '--config=none',
  '--log-level=silent',
  '--partitions=1',
];

const urlOf = ({ shell }: StartedCommand): string => JSON.parse(shell.out()).addresses[0];

/** Registers a user without a login. Returns the response's error code, or else the user's name. */
async function register(node: StartedCommand, username: string, headers = {}): Promise<string> {
  const sent = request(`${urlOf(node)}/v1/users`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    agent: false,
  });
  const [response] = await once(sent.end(JSON.stringify({ username, password })), 'response');
  const body = (await json(response)) as { code?: string; username: string };
  return body.code ?? body.username;
}

test('serve lets nobody register, and its advice leads to the first users', () =>
  withCommands(
    async ({ directory, run }) => {
      const serve = ['serve', ...nodeArgs(directory)];
      let advice = '';
      await whileRunning(serve, async (node) => {
        assert.is(await register(node, 'eve'), 'registration_closed');
        advice = node.shell.err();
        assert.not.match(advice, /chasqui (register|login) USER/);
      });

      const [, option, logIn] = /again with (\S+), then run: chasqui (.+)/.exec(advice)!;
      const [, create] = /adds a user with: chasqui (.+)/.exec(advice)!;
      await whileRunning([...serve, option!], async (node) => {
        assert.match(node.shell.err(), logIn!);
        assert.is((await run(logIn!)).exitCode, 0);
        const created = await run(`${create!.replace('USER', 'ana')} --password-stdin`, {
          stdin: password,
        });
        assert.is(created.exitCode, 0, created.err);
        assert.is(await register(node, 'eve'), 'registration_closed');
      });
    },
    { registration: 'closed' },
  ));

test('up lets its own machine register, but no forwarded request and none for a foreign host', () =>
  withCommands(
    ({ directory }) =>
      whileRunning(['up', ...nodeArgs(directory)], async (node) => {
        const forwarded = { 'x-forwarded-for': '192.0.2.7' };
        assert.is(await register(node, 'eve', forwarded), 'registration_closed');
        assert.is(await register(node, 'eve', { host: 'example.com' }), 'registration_closed');
        assert.is(await register(node, 'ana'), 'ana');
      }),
    { registration: 'closed' },
  ));

test('--insecure does not let nodes talk without certificates, and --insecure-peers does', () =>
  withCommands(
    async ({ directory, run }) => {
      const coordinator = (await closedUrl()).replace('http:', 'zookeeper:');
      const serve = [
        'serve',
        ...nodeArgs(directory),
        '--node=n1',
        `--coordinator=${coordinator}/c`,
      ];
      const env = { ...process.env, CHASQUI_NODE_CLUSTER_SECRET: 'of this test' };
      const refusalOf = async (options: string) =>
        (await run([...serve, ...options.split(' ')], { env })).err;

      const needsCertificates = /need certificates there: --peer-ca.*--insecure-peers/;
      assert.match(await refusalOf('--insecure --peer-listen=0.0.0.0:0'), needsCertificates);
      assert.match(
        await refusalOf('--insecure --peer-listen=127.0.0.1:0 --peer-advertise=n1.invalid:7471'),
        needsCertificates,
      );
      // The next check stops this node, before it listens on all addresses.
      assert.match(
        await refusalOf('--insecure-peers --peer-listen=0.0.0.0:0'),
        /give this node's address with --peer-advertise/,
      );
    },
    { registration: 'closed' },
  ));

test.run();
