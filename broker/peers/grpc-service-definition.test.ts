import { readFileSync } from 'node:fs';
import { connect } from 'node:http2';
import protobuf from 'protobufjs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../test/rig/wait-until.ts';
import { peerService, windowBytes } from './grpc-service-definition.ts';
import { startPeer, stopPeer } from './test/with-peers.ts';

/** Reads the methods that peer.proto declares. Throws if one names an unknown message. */
function declaredMethods() {
  const { root } = protobuf.parse(readFileSync('proto/peer.proto', 'utf8'));
  const service = root.resolveAll().lookupService('Peer');

  return service.methodsArray.map((method) => ({
    path: `/${service.fullName.slice(1)}/${method.name}`,
    request: method.requestType,
    requestStream: method.requestStream ?? false,
    response: method.responseType,
    responseStream: method.responseStream ?? false,
  }));
}

test('a node serves exactly the methods that peer.proto declares', () => {
  const shapeOf = (method: { path: string; requestStream: boolean; responseStream: boolean }) => ({
    path: method.path,
    requestStream: method.requestStream,
    responseStream: method.responseStream,
  });

  assert.equal(Object.values(peerService).map(shapeOf), declaredMethods().map(shapeOf));
});

test('the methods keep the paths and messages that earlier releases use', () => {
  const side = (message: string, isStream: boolean) => (isStream ? `stream ${message}` : message);
  const declared = declaredMethods().map((method) => [
    method.path,
    side(method.request, method.requestStream),
    side(method.response, method.responseStream),
  ]);

  assert.equal(declared, [
    ['/chasqui.peer.v1.Peer/Exchange', 'stream Frame', 'stream Frame'],
    ['/chasqui.peer.v1.Peer/Calls', 'stream CallFrame', 'stream CallFrame'],
    ['/chasqui.peer.v1.Peer/Ask', 'CallRequest', 'CallAnswer'],
    ['/chasqui.peer.v1.Peer/AskWhileWanted', 'stream CallRequest', 'CallAnswer'],
    ['/chasqui.peer.v1.Peer/Snapshot', 'SnapshotRequest', 'stream Part'],
  ]);
});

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
