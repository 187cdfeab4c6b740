import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../admin/dev-certificates.ts';
import { type PeerCall, PeerUnreachable } from '../runtime/membership/peer-network-types.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { PeerNetworkError, parsePeerAddress } from './peer-address.ts';
import { isCertificateOf, type PeerTls } from './peer-credentials.ts';
import { withRawPeer } from './test/raw-peer.ts';
import { introduceAll, startPeer, stopPeer, type TestPeer, withPeers } from './test/with-peers.ts';

const question: PeerCall = { type: 'catalogEnd' };
const until = (what: string, isSo: () => boolean) => waitUntil(what, isSo, { everyMs: 5 });
const errorsOf = ({ logged }: TestPeer) => logged.filter(({ level }) => level === 'error');
const failureOf = (promise: Promise<unknown>) =>
  promise.then(
    () => assert.unreachable('it was not refused'),
    (error: unknown) => error,
  );

async function assertRefused(
  start: Promise<TestPeer>,
  reason: PeerNetworkError['reason'],
): Promise<void> {
  const error = await failureOf(start.then(stopPeer));
  assert.instance(error, PeerNetworkError);
  assert.is((error as PeerNetworkError).reason, reason);
}

/** Creates certificates for these nodes from one authority. */
const withCertificates = (
  nodes: readonly string[],
  body: (tlsOf: (node: string) => PeerTls) => Promise<void>,
) =>
  withTemporaryDirectory(async (directory) => {
    const made = makeDevCertificates({ directory, nodes, now: Date.now() });
    await body((node) => {
      const { cert, key } = made.nodes.get(node)!;
      const [ca, certPem, keyPem] = [made.ca, cert, key].map((path) => readFileSync(path, 'utf8'));
      return { ca: ca!, cert: certPem!, key: keyPem! };
    });
  });

test('nodes with certificates of one authority talk to each other', () =>
  withCertificates(['a', 'b'], (tlsOf) =>
    withPeers(
      async ({ a, b }) => {
        await until(
          'both are connected',
          () => a.received.includes('connected b') && b.received.includes('connected a'),
        );
        b.handleCall = (from) => Promise.resolve(from.length);
        assert.is(await a.network.call('b', question), 1);
        assert.is(await b.network.call('a', question), 0);
        b.snapshot = async function* () {
          yield { type: 'rows', rows: [] };
        };
        let chunks = 0;
        for await (const _chunk of a.network.snapshot('b', 1)) {
          chunks += 1;
        }
        assert.is(chunks, 1);
      },
      (node) => ({ tls: tlsOf(node) }),
    ),
  ));

test('a TLS session between nodes is never resumed, so each connection has its certificate checked', () =>
  withCertificates(['a', 'b'], async (tlsOf) => {
    const b = await startPeer('b', { tls: tlsOf('b') });
    const options = {
      ...parsePeerAddress(b.network.address),
      ...tlsOf('a'),
      ALPNProtocols: ['h2'],
    };
    const open = (session?: Buffer) =>
      connectTls({ ...options, session, checkServerIdentity: () => undefined });
    try {
      const first = open();
      const [session] = await once(first.resume(), 'session');
      first.destroy();
      const second = open(session);
      await once(second, 'secureConnect');
      const isResumed = second.isSessionReused();
      second.destroy();
      assert.not(isResumed);
    } finally {
      await stopPeer(b);
    }
  }));

test('a node is not believed to be another one than its certificate names', () =>
  withCertificates(['a', 'b', 'c'], async (tlsOf) => {
    const b = await startPeer('b', { tls: tlsOf('b') });
    const c = await startPeer('c', { tls: tlsOf('c') });
    try {
      // Node c listens at the addresses of a and z. That covers calls in one direction and the
      // stream in the other.
      b.network.know(
        new Map([...'abz'].map((node) => [node, (node === 'b' ? b : c).network.address])),
      );
      await until('b says so', () =>
        errorsOf(b).some(({ fields }) => fields.reason === 'wrong_certificate'),
      );
      assert.not(
        ((await failureOf(b.network.call('a', question))) as PeerUnreachable).mayHaveArrived,
      );
      assert.equal(b.received, []);
    } finally {
      await stopPeer(b);
      await stopPeer(c);
    }
  }));

test('the certificate of one node cannot be used under another name', () =>
  withCertificates(['b', 'c'], async (tlsOf) => {
    const b = await startPeer('b', { tls: tlsOf('b') });
    try {
      b.network.know(new Map([['a', '127.0.0.1:9']]));
      const target = { node: 'b', address: b.network.address };
      await withRawPeer(
        target,
        { node: 'a', address: '127.0.0.1:9', tls: tlsOf('c') },
        async ({ ended, ask }) => {
          await until('the stream is refused', () => ended() !== undefined);
          assert.equal(ended()!.metadata.get('chasqui-refused'), ['wrong_certificate']);
          const refused = (await failureOf(ask(Buffer.alloc(0)))) as {
            metadata: { get(key: string): string[] };
          };
          assert.equal(refused.metadata.get('chasqui-refused'), ['wrong_certificate']);
        },
      );
      assert.equal(
        errorsOf(b).map(({ message }) => message),
        ['A peer claims to be node a but has no certificate for that name.'],
      );
    } finally {
      await stopPeer(b);
    }
  }));

test("a call stream is accepted only with the caller's own certificate", () =>
  withCertificates(['a', 'b', 'c'], async (tlsOf) => {
    const b = await startPeer('b', { tls: tlsOf('b') });
    const target = { node: 'b', address: b.network.address };
    const claim = { node: 'a', address: '', method: 'calls' } as const;
    try {
      await withRawPeer(target, { ...claim, tls: tlsOf('c') }, async ({ ended }) => {
        await until('the stream is refused', () => ended() !== undefined);
        assert.equal(ended()!.metadata.get('chasqui-refused'), ['wrong_certificate']);
      });
      await withRawPeer(target, { ...claim, tls: tlsOf('a') }, async ({ isWelcome }) => {
        await until('the stream is accepted', isWelcome);
      });
    } finally {
      await stopPeer(b);
    }
  }));

test("a peer without a certificate from the cluster's authority is refused", () =>
  withCertificates(['a', 'b'], (tlsOf) =>
    withCertificates(['a'], async (otherTlsOf) => {
      const b = await startPeer('b', { tls: tlsOf('b') });
      const clear = await startPeer('a');
      const foreign = await startPeer('a', { tls: { ...otherTlsOf('a'), ca: tlsOf('b').ca } });
      try {
        for (const a of [clear, foreign]) {
          introduceAll({ a, b });
          await until('a says that it cannot', () =>
            errorsOf(a).some(({ fields }) => fields.reason === 'unreachable'),
          );
          assert.instance(await failureOf(a.network.call('b', question)), PeerUnreachable);
        }
        assert.equal(b.received, []);
      } finally {
        for (const peer of [b, clear, foreign]) {
          await stopPeer(peer);
        }
      }
    }),
  ));

test('certificates of another authority are taken over while nodes talk, and old ones are not let in any more', () =>
  withCertificates(['a', 'b', 'c'], (oldOf) =>
    withCertificates(['a', 'b'], (newOf) =>
      withPeers(
        async ({ a, b }) => {
          await until(
            'both are connected',
            () => a.received.includes('connected b') && b.received.includes('connected a'),
          );
          a.handleCall = b.handleCall = () => Promise.resolve(1);
          assert.throws(() => a.network.renewTls(newOf('b')), /does not name this node, a/);
          a.network.renewTls(newOf('a'));
          b.network.renewTls(newOf('b'));
          // Calls have connections of their own, which are made now.
          assert.is(await a.network.call('b', question), 1);
          assert.is(await b.network.call('a', question), 1);
          assert.equal(
            [a.received, b.received],
            [['connected b'], ['connected a']],
            'the stream stands',
          );
          const c = await startPeer('c', { tls: oldOf('c') });
          introduceAll({ a, c });
          assert.instance(await failureOf(c.network.call('a', question)), PeerUnreachable);
          await stopPeer(c);
        },
        (node) => ({ tls: oldOf(node) }),
      ),
    ),
  ));

test('a node whose own certificate is of another one, or does not fit its key, does not start', () =>
  withCertificates(['a', 'b'], async (tlsOf) => {
    await assertRefused(startPeer('c', { tls: tlsOf('a') }), 'bad_certificate');
    await assertRefused(
      startPeer('a', { tls: { ...tlsOf('a'), key: tlsOf('b').key } }),
      'bad_certificate',
    );
    await assertRefused(
      startPeer('a', { tls: { ...tlsOf('a'), cert: 'rubbish' } }),
      'bad_certificate',
    );
  }));

test('nodes talk in the clear on loopback addresses only, unless that is wanted', async () => {
  await assertRefused(startPeer('a', { listen: '0.0.0.0:0' }), 'cleartext');
  const a = await startPeer('a');
  const open = await startPeer('a', { listen: '0.0.0.0:0', insecure: true });
  try {
    // This address does not count as loopback, but it leads only to the test's own listener.
    const { port } = new URL(`http://${open.network.listening}`);
    const known = new Map([['b', `0.0.0.0:${port}`]]);
    a.network.know(known);
    await until('a says so', () => errorsOf(a).some(({ fields }) => fields.reason === 'cleartext'));
    const error = (await failureOf(a.network.call('b', question))) as PeerUnreachable;
    assert.not(error.mayHaveArrived);
    assert.is((error.cause as PeerNetworkError).reason, 'cleartext');
    open.network.know(known);
    assert.equal(errorsOf(open), []);
  } finally {
    await stopPeer(a);
    await stopPeer(open);
  }
});

test('an address that is taken, wrong or reachable by nobody is an error that says so', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  try {
    await until('somebody listens', () => other.listening);
    const { port } = other.address() as { port: number };
    await assertRefused(startPeer('a', { listen: `127.0.0.1:${port}` }), 'address_in_use');
  } finally {
    other.close();
  }
  for (const listen of [
    '127.0.0.1',
    'http://127.0.0.1:1',
    '127.0.0.1:70000',
    ':1',
    '::1:7471',
    '[x]:1',
  ]) {
    await assertRefused(startPeer('a', { listen }), 'bad_address');
  }
  await assertRefused(
    startPeer('a', { listen: '0.0.0.0:0', insecure: true, advertise: undefined }),
    'bad_address',
  );
  await assertRefused(startPeer('a', { advertise: 'nowhere' }), 'bad_address');
});

test('an unused connection does not delay shutdown', async () => {
  const a = await startPeer('a', { settings: { introductionMs: 600_000 } });
  const { host, port } = parsePeerAddress(a.network.listening);
  const stranger = connect({ host, port }).resume();
  await once(stranger, 'connect');
  const closed = once(stranger, 'close');
  await stopPeer(a);
  await closed;
});

test('addresses are hosts and ports', () => {
  assert.equal(parsePeerAddress('[::1]:7471'), { host: '::1', port: 7471 });
  assert.equal(parsePeerAddress('node-1.example:0'), { host: 'node-1.example', port: 0 });
});

test('a certificate names a node by all of one of its names, not by a part of one', () => {
  assert.ok(isCertificateOf('a', 'URI:chasqui://node/a'));
  assert.ok(isCertificateOf('a b', 'DNS:localhost, URI:chasqui://node/a%20b'));
  for (const names of [
    undefined,
    '',
    'DNS:a',
    'URI:chasqui://node/ab',
    'URI:chasqui://node/A',
    'DNS:chasqui://node/a',
    'DNS:"x, URI:chasqui://node/a, y"',
    'othername:<unsupported>, DNS:"x\\", URI:chasqui://node/a"',
  ]) {
    assert.not(isCertificateOf('a', names), names);
  }
});

test('a node connects to a registered peer and responds to it, also beyond the limit of peers', () =>
  withPeers(
    async ({ a }) => {
      await until('b is connected', () => a.received.includes('connected b'));
      assert.is(await a.network.call('b', question), 0);
    },
    () => ({ settings: { peersMax: 0 } }),
  ));

test.run();
