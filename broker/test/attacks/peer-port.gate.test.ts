import { readFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { encodeMessage, encodeParts } from '../../peers/frame-codec.ts';
import type { PeerTls } from '../../peers/peer-credentials.ts';
import { peerSettings } from '../../peers/peer-settings.ts';
import { type RawPeer, withRawPeer } from '../../peers/test/raw-peer.ts';
import { introduceAll, startPeer, stopPeer, withPeers } from '../../peers/test/with-peers.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { noneAccepted } from './none-accepted.ts';
import { rawExchange } from './raw-exchange.ts';

/**
 * Generous timeouts, so that a busy machine does not look like a node that the attack has stopped.
 */
const patient = {
  heartbeatMs: 1_000,
  missedHeartbeatsMax: patienceMs / 1_000,
  keepaliveResponseMs: patienceMs,
  connectMs: patienceMs,
};
const newestEpoch = encodeMessage(1, { type: 'fenced', leaderEpoch: Number.MAX_SAFE_INTEGER });
const claimed = { node: 'a', address: '127.0.0.1:9' };

function certificates(directory: string, nodes: readonly string[]): (node: string) => PeerTls {
  const made = makeDevCertificates({ directory, nodes, now: Date.now() });
  return (node) => {
    const { cert, key } = made.nodes.get(node)!;
    const [ca, certPem, keyPem] = [made.ca, cert, key].map((path) => readFileSync(path, 'utf8'));
    return { ca: ca!, cert: certPem!, key: keyPem! };
  };
}

test('a peer outside the cluster can neither depose a leader nor get a response', () =>
  withTemporaryDirectory((ours) =>
    withTemporaryDirectory(async (theirs) => {
      const tlsOf = certificates(ours, ['a', 'b', 'c']);
      const foreign = certificates(theirs, ['a'])('a');
      const b = await startPeer('b', { tls: tlsOf('b') });
      b.network.know(new Map([['a', claimed.address]]));
      let handled = 0;
      b.handleCall = async () => ++handled;
      const alter =
        (key: string, value: string) => (said: { set(key: string, value: string): void }) =>
          said.set(`chasqui-${key}`, value);
      const good = { ...claimed, tls: tlsOf('a') };
      const impostors: Readonly<Record<string, Parameters<typeof withRawPeer>[1]>> = {
        'without a certificate': claimed,
        'with a certificate of another authority': {
          ...claimed,
          tls: { ...foreign, ca: tlsOf('b').ca },
        },
        'with the certificate of another node': { ...good, tls: tlsOf('c') },
        'with the certificate of the node that is called': { ...good, tls: tlsOf('b') },
        'of another cluster': { ...good, clusterId: 'other' },
        'of no cluster': { ...good, clusterId: '' },
        'who looks for another node': { ...good, alter: alter('to', 'c') },
        'with a name that only begins like one': { ...good, alter: alter('from', 'a%00') },
        'of another protocol': { ...good, alter: alter('protocol', '2') },
        'from another address': { ...good, address: '127.0.0.1:8' },
      };
      const isLetIn = async (peer: RawPeer): Promise<boolean> => {
        peer.write(newestEpoch);
        await waitUntil(
          'he is turned away, or welcome',
          () => peer.ended() !== undefined || peer.isWelcome(),
        );
        return peer.isWelcome() || b.received.length > 0;
      };
      try {
        await noneAccepted(
          'impostors at the peer port',
          Object.entries(impostors).map(([name, claim]) => ({
            name,
            isAccepted: async () => {
              let accepted = true;
              await withRawPeer({ node: 'b', address: b.network.address }, claim, async (peer) => {
                accepted = await isLetIn(peer);
              });
              return accepted;
            },
          })),
        );
        assert.is(handled, 0);
        await withRawPeer({ node: 'b', address: b.network.address }, good, async (peer) => {
          assert.ok(await isLetIn(peer), 'the node itself is let in');
          await waitUntil('so is its epoch', () => b.received.includes('a 1 fenced'));
        });
      } finally {
        await stopPeer(b);
      }
    }),
  ));

test('strangers who only connect are cut off, and disturb neither the nodes that talk nor one that comes', () =>
  withTemporaryDirectory(async (directory) => {
    const tlsOf = certificates(directory, ['a', 'b', 'c']);
    const b = await startPeer('b', {
      tls: tlsOf('b'),
      settings: { ...patient, connectionsMax: 100, introductionMs: 1_000 },
    });
    const start = (node: string) => startPeer(node, { tls: tlsOf(node), settings: patient });
    const a = await start('a');
    const c = await start('c');
    try {
      introduceAll({ a, b });
      await waitUntil('a is connected', () => b.received.includes('connected a'));
      const port = Number(b.network.listening.split(':')[1]);
      // Sends either the start of a TLS handshake or nothing.
      const strangers = ['', '\x16\x03\x01'].flatMap((greeting) =>
        Array.from({ length: 200 }, () => {
          const socket = connect({ host: '127.0.0.1', port }).on('error', () => {});
          socket.write(greeting, 'latin1');
          return socket;
        }),
      );
      await noneAccepted(
        'strangers who stay at the peer port',
        strangers.map((socket, index) => ({
          name: `stranger ${index}`,
          isAccepted: () =>
            waitUntil('he is cut off', () => socket.destroyed).then(
              () => false,
              () => true,
            ),
        })),
      );
      introduceAll({ a, b, c });
      await waitUntil(
        'c is connected',
        () => b.received.includes('connected c') || c.received.includes('connected b'),
      );
      assert.not(b.received.includes('disconnected a'));
    } finally {
      for (const peer of [a, b, c]) {
        await stopPeer(peer);
      }
    }
  }));

/** Opens and resets streams as fast as possible. */
function resetRapidly(address: string, count: number): Promise<void> {
  const session = connectHttp2(`http://${address}`);
  return new Promise((resolve) => {
    session.on('error', () => {});
    session.on('close', resolve);
    for (let n = 0; n < count; n++) {
      const stream = session.request({
        ':method': 'POST',
        ':path': '/chasqui.peer.v1.Peer/Exchange',
      });
      stream.on('error', () => {});
      stream.close();
    }
    session.close();
  });
}

const http2Preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
/** Builds an HTTP/2 frame header without its payload. */
const frameHead = (length: number, type: number, flags = 0, stream = 0): Buffer =>
  Buffer.from([length >> 16, length >> 8, length, type, flags, 0, 0, 0, stream]);
const settingsFrame = frameHead(0, 4);

const http2 = (...frames: readonly Buffer[]): Buffer =>
  Buffer.concat([http2Preface, settingsFrame, ...frames]);
const tenThousand = (...frames: readonly Buffer[]): Buffer =>
  Buffer.concat(Array(10_000).fill(Buffer.concat(frames)));
const floods: Readonly<Record<string, Buffer>> = {
  'no HTTP/2 at all': Buffer.alloc(100_000, 'x'),
  'an endless header': http2(frameHead(16_000, 1, 0, 1), Buffer.alloc(16_000)),
  'continuations without end': http2(
    frameHead(0, 1, 0, 1),
    tenThousand(frameHead(1, 9, 0, 1), Buffer.alloc(1)),
  ),
  'a frame longer than any': http2(frameHead(0xffffff, 0, 0, 1)),
  'settings again and again': http2(tenThousand(settingsFrame)),
  'pings again and again': http2(tenThousand(frameHead(8, 6), Buffer.alloc(8))),
};

test('floods and malformed frames do not disturb other peers', () =>
  withPeers(
    async ({ a, b }) => {
      await waitUntil(
        'both are connected',
        () => a.received.includes('connected b') && b.received.includes('connected a'),
      );
      const { address } = b.network;
      const url = `http://${address}`;
      const target = { node: 'b', address };
      const idle = Array.from({ length: 500 }, () =>
        connect({ host: '127.0.0.1', port: Number(new URL(url).port) }),
      );
      for (const socket of idle) {
        socket.on('error', () => {});
      }
      b.network.know(
        new Map([
          ['a', a.network.address],
          ['0', claimed.address],
        ]),
      );
      const asNodeZero = (body: (peer: RawPeer) => Promise<void>) =>
        withRawPeer(target, { ...claimed, node: '0' }, async (peer) => {
          await waitUntil('it is welcome', peer.isWelcome);
          await body(peer);
        });
      const isEnded = (peer: RawPeer) =>
        waitUntil('it is cut off', () => peer.ended() !== undefined);
      const attacks: Readonly<Record<string, () => Promise<unknown>>> = {
        ...Object.fromEntries(
          Object.entries(floods).map(([name, bytes]) => [name, () => rawExchange(url, bytes)]),
        ),
        'streams that are dropped at once': () => resetRapidly(address, 5_000),
        'a message longer than any': () =>
          asNodeZero(async (peer) => {
            peer.write(Buffer.alloc(peerSettings.callBytesMax + 1));
            await isEnded(peer);
          }),
        'a message that means nothing': () =>
          asNodeZero(async (peer) => {
            peer.write(Buffer.alloc(1_000, 0xff));
            await isEnded(peer);
          }),
        'a question that means nothing': () =>
          asNodeZero(async (peer) => {
            assert.match((await peer.ask(Buffer.alloc(1_000, 0xff))).toString(), /cannot be read/);
          }),
        'parts without end': () =>
          asNodeZero(async (peer) => {
            const parts = encodeParts(
              Buffer.alloc(peerSettings.messageBytesMax + 1),
              peerSettings.pieceBytesMax,
            );
            for (const part of parts) {
              peer.write(part);
            }
            await isEnded(peer);
          }),
        'a stream again and again': async () => {
          for (let n = 0; n < 50; n++) {
            await asNodeZero(async () => {});
          }
        },
      };
      await noneAccepted(
        'floods of the peer port',
        Object.entries(attacks).map(([name, attack]) => ({
          name,
          isAccepted: async () => {
            await attack();
            b.handleCall = async () => 7;
            return (await a.network.call('b', { type: 'catalogEnd' })) !== 7;
          },
        })),
      );
      for (const socket of idle) {
        socket.destroy();
      }
      for (const { received } of [a, b]) {
        assert.not(
          received.some((line) => /^disconnected [ab]$/.test(line)),
          `${received}`,
        );
      }
    },
    () => ({ settings: patient }),
  ));

test.run();
