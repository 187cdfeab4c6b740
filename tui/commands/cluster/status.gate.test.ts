import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { runCommandLine, type StartedCommand, startCommandLine } from '../test/with-commands.ts';

/** The status that a fake node serves, and the number of calls to it. */
interface FakeStatus {
  readonly command: string;
  lacking: number;
  asked: number;
  /** Number of calls that get no response before the first response. */
  silences: number;
}

async function withFakeStatus(body: (node: FakeStatus) => Promise<void>): Promise<void> {
  const server = createServer((_, response) => {
    fake.asked += 1;
    fake.silences -= 1;
    if (fake.silences >= 0) {
      return;
    }
    const storage = { kind: 'memory', bytes: 0, full: false, durability: {} };
    const cluster = {
      id: 'c',
      coordinator: 'zookeeper',
      coordinatorReachable: true,
      partitionCount: 1,
      storage,
    };
    response.setHeader('content-type', 'application/json');
    response.end(
      JSON.stringify({ ...cluster, underReplicated: fake.lacking, nodes: [], partitions: [] }),
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const fake: FakeStatus = {
    command: `cluster status --url ${url} --token x`,
    lacking: 1,
    asked: 0,
    silences: 0,
  };
  try {
    await body(fake);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

const shownBy = ({ shell }: StartedCommand) => shell.out().split('\n').filter(Boolean).length;

test('with --wait nothing is shown before every partition has its replicas, and it ends then', () =>
  withFakeStatus(async (node) => {
    const waiting = startCommandLine(`${node.command} --wait`);
    await waitUntil('it asks again', () => node.asked >= 2);
    assert.is(shownBy(waiting), 0);
    node.lacking = 0;
    const { exitCode, rows } = await waiting.ended;
    assert.is(exitCode, 0);
    assert.equal(
      rows.map(({ underReplicated }) => underReplicated),
      [0],
    );
  }));

test('with --wait a node that does not respond in time is asked again', () =>
  withFakeStatus(async (node) => {
    node.lacking = 0;
    node.silences = 2;
    assert.is((await runCommandLine(`${node.command} --wait --timeout 100ms`)).exitCode, 0);
    assert.ok(node.asked > 2);
  }));

test('without --wait the status is shown at once', () =>
  withFakeStatus(async (node) => {
    const { rows } = await runCommandLine(node.command);
    assert.is(rows[0].underReplicated, 1);
    assert.is(node.asked, 1);
  }));

test.run();
