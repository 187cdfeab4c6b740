import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import {
  requestsOf,
  setWatchesType,
  withErrorCode,
  withEventType,
  zxidOfConnect,
} from './test/frames.ts';
import { withSessionRig, zookeeper } from './test/with-session.ts';
import { ZooKeeperUnreachable } from './znode-types-and-errors.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const shortTimeoutMs = 4_000;
/** After this share of the timeout, a silent server would have suspended a session. */
const stallShare = 0.35;
const path = '/test';

function set(
  session: ZooKeeperSession,
  text: string,
  version?: number,
): Promise<'done' | 'refused'> {
  const change = { type: 'set', path, data: Buffer.from(text) } as const;
  return session.change([version === undefined ? change : { ...change, version }]);
}

const textOf = async (session: ZooKeeperSession) => (await session.read(path))?.data.toString();

/** Waits for a request to settle, and names its outcome. */
async function fate(asked: Promise<unknown>): Promise<string> {
  let result: string | undefined;
  asked.then(
    () => {
      result = 'answered';
    },
    (error: unknown) => {
      result = error instanceof ZooKeeperUnreachable ? 'unknown' : String(error);
    },
  );
  return waitUntil('it gets a response or is given up', () => result, { everyMs: 5 });
}

test('a change of version 0 is refused when the znode has another one', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    assert.is(await set(session, 'one', 0), 'done');
    assert.is(await set(session, 'stale', 0), 'refused');
    assert.is(await session.change([{ type: 'check', path, version: 0 }]), 'refused');
    assert.is(await session.change([{ type: 'remove', path, version: 0 }]), 'refused');
    assert.is(await session.change([{ type: 'check', path, version: 1 }]), 'done');
    assert.is(await textOf(session), 'one');
  }));

test('a stall of the process itself does not suspend its session', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    const pending = textOf(session);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallShare * rig.timeoutMs);

    assert.is(await fate(pending), 'answered');
    assert.equal(rig.news, ['reachable']);
  }));

test('changes happen together or not at all', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    const other = {
      type: 'create',
      path: '/other',
      data: Buffer.from('x'),
      isEphemeral: false,
    } as const;
    assert.is(await session.change([other, { type: 'check', path: '/nobody' }]), 'refused');
    assert.is(await session.exists('/other'), false);
    assert.is(await session.change([other, { type: 'remove', path }]), 'done');
    assert.equal([await session.exists('/other'), await session.exists(path)], [true, false]);
  }));

test('a session leaves a link that drops all packets for another one', () =>
  withSessionRig(async (rig) => {
    rig.timeoutMs = shortTimeoutMs;
    const session = await rig.reachable();
    const { id } = session;
    const swallowing = rig.usedLink;
    swallowing.state = 'blackHole';
    const asked = fate(set(session, 'lost'));
    await rig.until('it is reachable again', () => rig.news.length === 3);
    assert.equal(rig.news, ['reachable', 'suspended', 'reachable']);
    assert.is(await asked, 'unknown');
    assert.is(await textOf(session), '0');
    assert.equal(session.id, id);
    assert.is.not(rig.usedLink, swallowing);
  }));

test('a session without responses expires after its timeout, and its requests fail', () =>
  withSessionRig(async (rig) => {
    rig.timeoutMs = shortTimeoutMs;
    const session = await rig.reachable();
    rig.setLinks('blackHole');
    const asked = fate(set(session, 'lost'));
    await rig.until('it is over', () => rig.news.at(-1) === 'expired');
    assert.equal(rig.news, ['reachable', 'suspended', 'expired']);
    assert.is(await asked, 'unknown');
    assert.is(await fate(session.read(path)), 'unknown');
  }));

test('a server that accepts connections but never responds is skipped', () =>
  withSessionRig(async (rig) => {
    rig.timeoutMs = shortTimeoutMs;
    rig.setLinks('blackHole');
    const session = rig.start();
    await rig.until('it is caught', () => rig.links.some(({ connections }) => connections > 0));
    for (const link of rig.links) {
      if (link.connections === 0) {
        link.state = 'pass';
      }
    }
    await rig.until('it is reachable', () => session.isReachable);
  }));

test('a response that is cut in the middle leaves nothing behind', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    await set(session, 'x'.repeat(50_000));
    for (let round = 0; round < 3; round++) {
      await rig.loseConnection(async () => {
        rig.usedLink.cutNextResponseAfter(1_000);
        assert.is(await fate(session.read(path)), 'unknown');
      });
      assert.is((await session.read(path))?.data.length, 50_000);
    }
  }));

test('a request without a connection fails at once and is never sent later', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    rig.setLinks('refuse');
    rig.cutAll();
    await rig.until('the suspension is reported', () => rig.news.at(-1) === 'suspended');
    assert.is(await fate(set(session, 'late')), 'unknown');
    rig.setLinks('pass');
    await rig.until('it is reachable again', () => session.isReachable);
    assert.is(await textOf(session), '0');
  }));

test('a change whose response is lost is sent once', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    const created = {
      type: 'create',
      path: '/once',
      data: Buffer.from('x'),
      isEphemeral: false,
    } as const;
    await rig.loseConnection(async () => {
      rig.usedLink.cutNextResponseAfter(1);
      assert.is(await fate(session.change([created])), 'unknown');
    });
    assert.is(await session.exists('/once'), true);
    const sent = rig.links.flatMap((each) => each.sent).filter((bytes) => bytes.includes('/once'));
    assert.is(sent.length, 2, 'the change and the question above');
  }));

test('an expired session never reconnects', () =>
  withSessionRig(async (rig) => {
    rig.timeoutMs = shortTimeoutMs;
    const session = await rig.reachable();
    rig.setLinks('refuse');
    rig.cutAll();
    await rig.until('it is over', () => rig.news.at(-1) === 'expired');
    rig.setLinks('pass');
    const connections = () => rig.links.reduce((sum, link) => sum + link.connections, 0);
    const before = connections();
    const other = await rig.reachable();
    assert.is.not(String(other.id?.toString('hex')), String(session.id?.toString('hex')));
    assert.is(await fate(session.read(path)), 'unknown');
    assert.is(connections(), before + 1, 'of the other one');
  }));

test('a session that a second client has closed is reported as expired', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    // The first client may take the session back before the second has closed it.
    await waitUntil(
      'the session has expired',
      async () => {
        await rig.endElsewhere(session);
        return rig.news.at(-1) === 'expired';
      },
      { everyMs: 200 },
    );
  }));

test('a session that is closed while it connects throws nothing and keeps no connection', () =>
  withSessionRig(async (rig) => {
    rig.setLinks('hold');
    const session = rig.start();
    await rig.until('it gets a response', () =>
      rig.links.some(({ heldResponses }) => heldResponses > 0),
    );
    session.close();
    rig.setLinks('pass');
    await rig.until('it is gone', () => rig.links.every(({ openSockets }) => openSockets === 0));
    assert.equal(rig.news, []);
    const early = rig.start();
    early.close();
    await rig.until('that one is gone', () =>
      rig.links.every(({ openSockets }) => openSockets === 0),
    );
  }));

test('an error code that the client does not know costs the connection and not the process', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    for (const code of [-127, -118, -9_999]) {
      await rig.loseConnection(async () => {
        rig.usedLink.rewriteOneResponse((response) => withErrorCode(response, code));
        assert.is(await fate(session.read(path)), 'unknown');
      });
      assert.is(await textOf(session), '0');
    }
  }));

test('an event that the client does not know costs the connection and not the process', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    await session.read(path, () => {});
    await rig.loseConnection(async () => {
      rig.usedLink.rewriteOneResponse((response) => withEventType(response, 99));
      await fate(set(session, 'changed'));
    });
    assert.is(await textOf(session), 'changed');
  }));

test('a connection begins at request 1, sets no old watches, and says what the session has seen', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    await session.read(path, () => {});
    const link = rig.usedLink;
    assert.is(requestsOf(link.sent)[0]!.xid, 1);
    assert.is(zxidOfConnect(link.sent), 0n);
    link.state = 'refuse';
    link.cutAll();
    await rig.until('it is reachable again', () => rig.news.length === 3);
    const { sent } = rig.usedLink;
    await session.read(path);
    assert.is(requestsOf(sent)[0]!.xid, 1);
    assert.not(requestsOf(sent).some(({ type }) => type === setWatchesType));
    assert.ok(zxidOfConnect(sent) > 0n);
  }));

test('responses arrive in the order of their requests, of any kind', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    const order: number[] = [];
    const questions = Array.from({ length: 60 }, (_, index) => async () => {
      if (index % 4 === 0) {
        await set(session, `${index}`);
      } else if (index % 4 === 1) {
        await session.read(path);
      } else if (index % 4 === 2) {
        await Promise.all([session.catchUp(), session.read(path)]);
      } else {
        await session.children('/').then((names) => Promise.resolve(names).then(() => undefined));
      }
      order.push(index);
    });
    await Promise.all(questions.map((ask) => ask()));
    assert.equal(
      order,
      [...order].sort((a, b) => a - b),
    );
  }));

test('a watch fires when a znode is changed or created', () =>
  withSessionRig(async (rig) => {
    const session = await rig.reachable();
    let notifications = 0;
    const changed = () => {
      notifications += 1;
    };
    await session.read(path, changed);
    await session.read(path, changed);
    await set(session, 'one');
    await rig.until('it is notified', () => notifications > 0);
    await set(session, 'two');
    await session.exists('/made', changed);
    await session.change([
      { type: 'create', path: '/made', data: Buffer.from('x'), isEphemeral: false },
    ]);
    await rig.until('the other one is notified', () => notifications === 2);
  }));

test.after(() => zookeeper.end());

test.run();
