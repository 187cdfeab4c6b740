import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ClusterEvents } from '../../client/client.ts';
import { runCommandLine, startCommandLine, withCommands } from '../test/with-commands.ts';

const event = (id: string): ClusterEvents['events'][number] => {
  const text = `Node ${id} has stopped.`;
  return {
    id,
    at: '2026-01-01T00:00:00.000Z',
    node: 'n1',
    code: 'node_left',
    level: 'info',
    text,
    facts: { peer: id },
  };
};

/**
 * Runs a node that serves these pages of events, with the page number as cursor. An undefined page
 * gets no response.
 */
async function withReportingNode(
  pages: readonly (readonly string[] | undefined)[],
  body: (command: string, asked: () => number) => Promise<void>,
): Promise<void> {
  let asked = 0;
  const server = createServer((request, response) => {
    if (!request.url!.startsWith('/v1/cluster/events')) {
      response.writeHead(404).end();
      return;
    }
    const ids = pages[asked++];
    if (asked <= pages.length && ids === undefined) {
      return;
    }
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ events: (ids ?? pages.at(-1)!).map(event), cursor: `${asked}` }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    await body(`cluster events --url ${url} --token x`, () => asked);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

test('events are a table at a terminal, and JSON lines in a pipe', () =>
  withReportingNode([['n2'], ['n2']], async (command) => {
    const { out } = await runCommandLine(command, { terminal: { stdout: true } });
    assert.match(
      out,
      /^TIME +NODE +LEVEL +EVENT\n2026-01-01T00:00:00.000Z +n1 +info +Node n2 has stopped\.\n$/,
    );
    assert.equal((await runCommandLine(command)).rows, [event('n2')]);
  }));

test('--follow shows each event once, and goes on when a node does not respond for a while', () =>
  withReportingNode([['n2'], undefined, ['n2', 'n3']], async (command) => {
    const { shell, ended } = startCommandLine(`${command} --follow`);
    await waitUntil('the last event is shown', () => shell.out().includes('n3'));
    shell.interrupt('SIGTERM');
    const { exitCode, rows } = await ended;
    assert.equal([exitCode, rows], [0, [event('n2'), event('n3')]]);
  }));

test('only admins see events', () =>
  withCommands(async ({ run }) => {
    const { exitCode, err } = await run('cluster events');
    assert.is(exitCode, 5);
    assert.match(err, /Only an admin may/);
  }));

test.run();
