import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  checkHandshakeResponse,
  identifyCaller,
  identityMetadata,
  type PeerCaller,
  type PeerIdentity,
  PeerRefusal,
} from './peer-identity.ts';

function peer(node: string, history: string): PeerIdentity {
  return {
    node,
    address: `${node}:7001`,
    clusterId: () => 'c1',
    timelineId: () => history,
    isSecure: false,
  };
}

const isOtherHistory = (error: unknown) =>
  error instanceof PeerRefusal &&
  !error.isTemporary &&
  error.message === 'Nodes a and b differ by a recovery of their cluster.';

test('nodes of one history accept each other', () => {
  for (const history of ['', 'h1']) {
    const metadata = identityMetadata(peer('a', history), 'b');
    assert.equal(identifyCaller({ metadata } as PeerCaller, peer('b', history)), {
      from: 'a',
      address: 'a:7001',
    });
    assert.not.throws(() => checkHandshakeResponse(metadata, peer('b', history), 'a'));
  }
});

test('a node refuses calls and handshake responses from another history of its cluster', () => {
  for (const [theirs, mine] of [
    ['h1', 'h2'],
    ['', 'h1'],
    ['h1', ''],
  ] as const) {
    const metadata = identityMetadata(peer('a', theirs), 'b');
    assert.throws(
      () => identifyCaller({ metadata } as PeerCaller, peer('b', mine)),
      isOtherHistory,
    );
    assert.throws(() => checkHandshakeResponse(metadata, peer('b', mine), 'a'), isOtherHistory);
  }
});

test('a peer that names no timeline is accepted, so that a starting node learns its release', () => {
  const metadata = identityMetadata(peer('a', ''), 'b');
  metadata.remove('chasqui-history');
  assert.is(identifyCaller({ metadata } as PeerCaller, peer('b', 'h1')).from, 'a');
});

test.run();
