import { connect } from 'node:http2';
import { test } from 'uvu';
import { waitUntil } from '../test/rig/wait-until.ts';
import { windowBytes } from './peer-service.ts';
import { startPeer, stopPeer } from './test/with-peers.ts';

test("the server's flow-control window is megabytes, for each stream and for the connection", async () => {
  const peer = await startPeer('a');
  const session = connect(`http://${peer.network.listening}`);
  try {
    await waitUntil(
      'a stream may send so much',
      () => session.remoteSettings?.initialWindowSize === windowBytes,
    );
    await waitUntil(
      'the connection may, too',
      () => session.state.remoteWindowSize === windowBytes,
    );
  } finally {
    session.destroy();
    await stopPeer(peer);
  }
});

test.run();
