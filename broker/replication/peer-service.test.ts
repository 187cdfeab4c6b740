import { connect } from 'node:http2';
import { test } from 'uvu';
import { waitUntil } from '../test/rig/wait-until.ts';
import { windowBytes } from './peer-service.ts';
import { startPeer, stopPeer } from './test/with-peers.ts';

test('a node takes megabytes from another one, in a stream and in all together, before it has answered', async () => {
  const peer = await startPeer('a');
  const session = connect(`http://${peer.network.listening}`);
  try {
    await waitUntil('a stream may send so much', () => session.remoteSettings?.initialWindowSize === windowBytes);
    await waitUntil('the connection may, too', () => session.state.remoteWindowSize === windowBytes);
  } finally {
    session.destroy();
    await stopPeer(peer);
  }
});

test.run();
