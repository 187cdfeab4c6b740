import { test } from 'uvu';
import { waitUntil } from '../test/rig/wait-until.ts';
import { openCallStream } from './test/opened-streams.ts';
import { testPeerNetwork } from './test/peer-network-contract.ts';
import { stopPeer, withPeers } from './test/with-peers.ts';

testPeerNetwork({
  name: 'gRPC',
  with: (body) =>
    withPeers(async ({ a, b }) => {
      await openCallStream(a, 'b');
      await body({
        a,
        b,
        until: async (what, isSo) => void (await waitUntil(what, isSo, { everyMs: 5 })),
        kill: () => stopPeer(b),
      });
    }),
});

test.run();
