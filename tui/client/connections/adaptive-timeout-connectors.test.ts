// Needs its own process: undici has one timer for all timeouts. If an earlier file has started it
// under fake timers, it never fires.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { replace } from '../../../broker/test/mqtt/mqtt-node.ts';
import { AdaptiveTimeoutConnectors, connectTimeoutMs } from './adaptive-timeout-connectors.ts';

test('a TLS handshake that has timed out gives the next one more time, until one is quick', async () => {
  using _usual = replace(connectTimeoutMs, 'usual', 200);
  using _slowNode = replace(connectTimeoutMs, 'slowNode', 300);
  await using silent = createServer((socket) => socket.resume());
  await once(silent.listen(0, '127.0.0.1'), 'listening');

  const port = String((silent.address() as AddressInfo).port);
  const connectors = new AdaptiveTimeoutConnectors({});
  const outcomeOf = (protocol: string) =>
    new Promise<string>((resolve) => {
      connectors.build()({ protocol, hostname: '127.0.0.1', port }, (error, socket) => {
        socket?.destroy();
        resolve(error?.message ?? 'connected');
      });
    });

  assert.match(await outcomeOf('https:'), 'timeout: 200ms');
  assert.match(await outcomeOf('https:'), 'timeout: 300ms');
  assert.is(await outcomeOf('http:'), 'connected');
  assert.match(await outcomeOf('https:'), 'timeout: 200ms');
});

test.run();
