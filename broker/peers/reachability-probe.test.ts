import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PeerUnreachable } from '../runtime/membership/peer-network-types.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { withPeers } from './test/with-peers.ts';

const settings = { probeMs: 30, heartbeatMs: 60_000 };

test('a peer whose port drops all packets sends heartbeats but is not callable, until the port is open again', () =>
  withPeers(
    async ({ a, b }) => {
      const isCallable = () => b.network.vitals.get('a')?.isCallable;
      const call = () => b.network.call('a', { type: 'catalogEnd' }).catch((error) => error);
      await waitUntil('b can call a', async () => isCallable() === true && (await call()) === 0);
      // The stream is opened by a, so it does not pass a's proxy.
      a.proxy.requests = 'swallow';
      assert.instance(await call(), PeerUnreachable);
      await waitUntil('b cannot call a', () => isCallable() === false);
      assert.not.ok(b.received.includes('disconnected a'));
      a.proxy.requests = 'pass';
      await waitUntil(
        'b can call a again',
        async () => isCallable() === true && (await call()) === 0,
      );
    },
    () => ({ settings }),
  ));

test.run();
