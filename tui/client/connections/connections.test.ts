import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { connect } from '../connect.ts';
import { withNodeAndClient } from '../test/with-node.ts';

test('a client that sends and works closes the spare connections of its first calls', () =>
  withNodeAndClient(async (admin, node) => {
    await admin.queues.create({ name: 'jobs', shared: true });
    const token = await node.tokenOf('ana');
    await admin.close();
    const sockets: Socket[] = [];
    const record = (event: unknown) => sockets.push((event as { socket: Socket }).socket);
    subscribe('net.client.socket', record);
    try {
      await using client = await connect({ nodes: node.url, token });
      const jobs = client.queue('jobs');
      void jobs.work(() => {});
      await Promise.all([jobs.info(), jobs.info(), jobs.info()]);
      await waitUntil('two connections are left', async () => {
        await jobs.send({ payload: 1 });
        return sockets.filter(({ destroyed }) => !destroyed).length <= 2;
      });
      assert.ok(sockets.length > 3);
    } finally {
      unsubscribe('net.client.socket', record);
    }
  }));

test('an idle worker leaves its long poll over REST for the socket within its first seconds', () =>
  withNodeAndClient(async (admin, node) => {
    await admin.queues.create({ name: 'idle', shared: true });
    await admin.queues.create({ name: 'jobs', shared: true });
    const token = await node.tokenOf('ana');
    await admin.close();
    const sockets: Socket[] = [];
    const record = (event: unknown) => sockets.push((event as { socket: Socket }).socket);
    subscribe('net.client.socket', record);
    try {
      await using client = await connect({ nodes: node.url, token });
      void client.queue('idle').work(() => {}, { waitMs: 60_000 });
      await waitUntil('the poll is probed', () => sockets.length >= 2);
      await waitUntil('only the socket is left', async () => {
        await client.queue('jobs').send({ payload: 1 });
        return sockets.filter(({ destroyed }) => !destroyed).length === 1;
      });
    } finally {
      unsubscribe('net.client.socket', record);
    }
  }));

test.run();
