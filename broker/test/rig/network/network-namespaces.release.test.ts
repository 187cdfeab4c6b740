import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as assert from 'uvu/assert';
import { testUnless } from '../test-unless.ts';
import { waitUntil } from '../wait-until.ts';
import {
  missingNetworkNamespaces,
  type NetworkNamespaces,
  withNetworkNamespaces,
} from './network-namespaces.ts';

const test = testUnless(missingNetworkNamespaces());

const echo = `require('node:net').createServer((socket) => socket.pipe(socket).on('error', () => {}))
  .listen(7000, '0.0.0.0', () => console.log('listening'));`;
const asker = `const socket = require('node:net').connect({ port: 7000, host: process.argv[1], timeout: 500 });
  const end = (word) => { console.log(word); process.exit(); };
  socket.on('error', (error) => end(error.code)).on('timeout', () => end('silence'));
  socket.on('connect', () => socket.write('x')).on('data', () => end('answer'));`;

function run(network: NetworkNamespaces, host: string, ...args: readonly string[]) {
  const [command, ...rest] = [...network.commandIn(host), process.execPath, '-e', ...args];
  return spawn(command!, rest, { stdio: ['ignore', 'pipe', 'inherit'] });
}

async function firstWordOf({ stdout }: ReturnType<typeof run>): Promise<string> {
  const [text] = await once(stdout.setEncoding('utf8'), 'data');
  return (text as string).trim();
}

/** Runs echo servers in the namespaces `a` and `b`, and gives `body` a function that calls them. */
function withEchoes(
  body: (
    ask: (from: string, to: string) => Promise<string>,
    network: NetworkNamespaces,
  ) => Promise<void>,
) {
  return withNetworkNamespaces(['a', 'b'], async (network) => {
    const servers = ['a', 'b'].map((host) => run(network, host, echo));
    try {
      await Promise.all(servers.map(firstWordOf));
      await body(
        (from, to) => firstWordOf(run(network, from, asker, network.addressOf(to))),
        network,
      );
    } finally {
      for (const server of servers) {
        server.kill('SIGKILL');
      }
    }
  });
}

test('programs in namespaces reach each other, and a one-way cut makes calls in both directions time out', () =>
  withEchoes(async (ask, network) => {
    await waitUntil('the echo responds', async () => (await ask('a', 'b')) === 'answer');
    network.cut('a', 'b');
    assert.is(await ask('a', 'b'), 'silence');
    assert.is(await ask('b', 'a'), 'silence', 'the responses of a do not arrive either');
    network.mend('a', 'b');
    await waitUntil('the echo responds', async () => (await ask('b', 'a')) === 'answer');
  }));

test('a link that was cut twice must be restored twice', () =>
  withEchoes(async (ask, network) => {
    network.cut('a', 'b');
    network.cut('a', 'b');
    network.mend('a', 'b');
    assert.is(await ask('a', 'b'), 'silence');
    network.mend('a', 'b');
    await waitUntil('the echo responds', async () => (await ask('a', 'b')) === 'answer');
  }));

test('a closed port takes no connection, while its owner still reaches the others', () =>
  withEchoes(async (ask, network) => {
    const reopen = network.closePort('b', 7000);
    assert.is(await ask('a', 'b'), 'silence');
    await waitUntil('the echo responds', async () => (await ask('b', 'a')) === 'answer');
    reopen();
    await waitUntil('the echo responds', async () => (await ask('a', 'b')) === 'answer');
  }));

test.run();
