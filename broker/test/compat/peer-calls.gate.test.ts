import { once } from 'node:events';
import protobuf from 'protobufjs/minimal.js';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GrpcPeerNetwork } from '../../peers/grpc-peer-network.ts';
import { streamsOpenedBy } from '../../peers/test/opened-streams.ts';
import { introduceAll, startPeer, stopPeer, type TestPeer } from '../../peers/test/with-peers.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { importReleased, previousRelease } from './releases.ts';

const settings = {
  heartbeatMs: 60_000,
  connectMs: 60_000,
  lateResponseMs: 60_000,
};

/** Loads the network of the previous release. */
async function loadOldNetwork(): Promise<typeof GrpcPeerNetwork> {
  // Its generated messages would otherwise replace those of this release.
  for (const name of Object.keys(protobuf.roots)) {
    delete protobuf.roots[name];
  }

  const path = 'broker/peers/grpc-peer-network.js';
  return (await importReleased<{ GrpcPeerNetwork: typeof GrpcPeerNetwork }>(path)).GrpcPeerNetwork;
}

/** Makes a plain call and a cancelled one, and checks both responses. */
async function callTwice(caller: TestPeer, callee: TestPeer, to: string): Promise<void> {
  const controller = new AbortController();
  callee.handleCall = async (_from, { type }, signal) => {
    if (type === 'catalogEnd') {
      controller.abort();
      await once(signal, 'abort');
    }
    return 7;
  };

  assert.is(await caller.network.call(to, { type: 'stopping' }), 7);
  assert.is(await caller.network.call(to, { type: 'catalogEnd' }, controller.signal), 7);
}

test(`calls work in both directions while a peer changes between ${previousRelease.version} and this release`, async () => {
  const OldNetwork = await loadOldNetwork();
  const a = await startPeer('a', { settings });
  let b = await startPeer('b', { settings });
  // The first proxy keeps the address of b across its restarts.
  const { proxy } = b;
  const advertise = b.network.address;

  try {
    for (const Network of [OldNetwork, undefined, OldNetwork]) {
      await b.network.close();
      a.received.length = 0;
      b = await startPeer('b', { settings, advertise }, Network);
      await b.proxy.close();
      proxy.target = b.proxy.target;
      introduceAll({ a, b });
      await waitUntil('b is connected', () => a.received.includes('connected b'), { everyMs: 5 });

      await callTwice(a, b, 'b');
      await callTwice(b, a, 'a');
      const opened = await streamsOpenedBy(() => callTwice(a, b, 'b'));
      assert.equal(opened, []);
      assert.not(b.logged.some(({ level }) => level === 'error'));
    }
  } finally {
    await stopPeer(a);
    await stopPeer({ ...b, proxy });
  }
});

test.run();
