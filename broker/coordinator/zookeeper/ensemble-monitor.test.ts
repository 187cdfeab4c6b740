import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { EnsembleMonitor } from './ensemble-monitor.ts';

test('a server is down if it closes the connection, or says that it has no majority', async () => {
  const responses = [
    'Zookeeper version: 3.9.4\nMode: follower\n',
    'This ZooKeeper instance is not currently serving requests\n',
    '',
  ];
  const servers = responses.map((response) =>
    createServer((socket) => socket.once('data', () => socket.end(response))).listen(
      0,
      '127.0.0.1',
    ),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  const watch = new EnsembleMonitor(ports.map((port) => ({ host: '127.0.0.1', port })));
  try {
    await watch.start();
    assert.equal(
      watch.servers,
      ports.map((port, index) => ({ address: `127.0.0.1:${port}`, isUp: index === 0 })),
    );
  } finally {
    watch.close();
    for (const server of servers) {
      server.close();
    }
  }
});

test.run();
