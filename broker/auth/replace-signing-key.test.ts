import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../proto/log/protobuf-types.ts';
import { AccessTokens } from './access-tokens.ts';
import { passwordFingerprintOf, unrecordedSessionId } from './live-sessions.ts';
import { type AuthRig, refusal, refusalOf, withAuth } from './test/with-auth.ts';

const password = 'correct horse';
const feed = { queue: 'orders' };

/**
 * Adds an admin with one service token of each form. The `older` ones are from before the form was
 * stored.
 */
async function populate({ auth, catalog }: AuthRig) {
  await auth.ensureAdmin(password);
  const session = await auth.logIn('admin', password);
  const admin = auth.verify(session.accessToken);
  const create = (name: string, short: boolean) =>
    auth.serviceTokens.create(admin, {
      name,
      short,
      pattern: '*',
      rights: ['consume'],
      lifetimeMs: 600_000,
    });
  const append = catalog.append.bind(catalog);
  const withoutForm = mock.method(catalog, 'append', ({ sessionDefined }: IEntry) =>
    append({ sessionDefined: { ...sessionDefined, form: null } }),
  );
  const olderSigned = await create('older-signed', false);
  const olderShort = await create('older-short', true);
  withoutForm.mock.restore();
  const signed = await create('signed', false);
  const short = await create('short', true);
  return { session, admin, create, olderSigned, olderShort, signed, short };
}

const withAdmin = (body: (rig: AuthRig & Awaited<ReturnType<typeof populate>>) => Promise<void>) =>
  withAuth(async (rig) => body({ ...rig, ...(await populate(rig)) }));

test('a new key ends sessions, signed tokens and tickets at every node, also those that a node has cached', () =>
  withAdmin(async ({ auth, otherNode, admin, session, signed, olderSigned, short }) => {
    const nodes = [auth, otherNode()];
    const tokens = [session.accessToken, signed.token, olderSigned.token];
    for (const node of nodes) {
      for (const token of tokens) {
        node.verify(token);
      }
    }
    const { ticket } = auth.feedTickets.issue(auth.verify(short.token), feed);
    await auth.replaceSigningKey(admin);
    for (const node of [...nodes, otherNode()]) {
      for (const token of tokens) {
        assert.match((await refusal(() => node.verifyAnew(token))).message, 'was replaced');
      }
      assert.is(
        await refusalOf(() => node.refresh(session.refreshToken!)),
        'invalid_refresh_token',
      );
      assert.is(await refusalOf(() => node.feedTickets.verify(ticket, feed)), 'invalid_token');
    }
  }));

test('passwords and short tokens go on, and the response lists each token by its fate', () =>
  withAdmin(async ({ auth, admin, short, olderShort }) => {
    const { endedSessions, endedTokens, keptTokens, olderTokens } =
      await auth.replaceSigningKey(admin);
    assert.is(endedSessions, 1);
    assert.equal(keptTokens, [{ id: short.id, username: 'admin', name: 'short' }]);
    assert.equal(
      [...endedTokens, ...olderTokens].map(({ name }) => name),
      ['signed', 'older-signed', 'older-short'],
    );
    for (const { token } of [short, olderShort]) {
      auth.verify(token);
    }
    const again = auth.verify((await auth.logIn('admin', password)).accessToken);
    assert.equal(
      auth.serviceTokens.list(again).map(({ name }) => name),
      ['older-signed', 'older-short', 'short'],
    );
  }));

test('connections and waiting calls end if the old key signed their token, even when the session survives', () =>
  withAdmin(async ({ auth, catalog, clock, admin, short }) => {
    const backup = new AccessTokens({
      catalog,
      clock,
      after: () => () => {},
      random: () => new Uint8Array(),
      log: { warn: () => {} },
    });
    const claims = { user: 'admin', expiresAt: clock.time + 60_000 };
    const passwordMark = passwordFingerprintOf(catalog.state.user('admin')!);
    const tokens = [
      backup.issue({ ...claims, sessionId: short.id }),
      backup.issue({ ...claims, sessionId: unrecordedSessionId('x'), passwordMark }),
      short.token,
    ];
    const logIns = [...tokens.map((token) => ({ token })), { username: 'admin', password }];
    const connections = await Promise.all(logIns.map((credentials) => auth.connect(credentials)));
    const { ticket } = auth.feedTickets.issue(auth.verify(short.token), feed);
    const holders = [
      ...tokens.map((token) => auth.verify(token)),
      await auth.feedTickets.verify(ticket, feed),
    ];
    const ended = new Set<number | string>();
    for (const [at, holder] of holders.entries()) {
      auth.onSessionEnd(holder.sessionId, () => ended.add(at), holder);
    }
    auth.onSessionEnd(short.id, () => ended.add('unknown holder'));
    await auth.replaceSigningKey(admin);
    assert.equal(
      connections.map(({ signal }) => signal.aborted),
      [true, true, false, false],
    );
    assert.equal([...ended].sort(), [0, 1, 3, 'unknown holder']);
  }));

test('a call that began with the old key gets no token, no ticket and no second replacement', () =>
  withAdmin(async ({ auth, catalog, admin, create }) => {
    await auth.replaceSigningKey(admin);
    const sessions = catalog.state.sessions.countOf('admin');
    assert.is(await refusalOf(() => create('late', true)), 'invalid_token');
    assert.is(catalog.state.sessions.countOf('admin'), sessions);
    assert.is(await refusalOf(() => auth.feedTickets.issue(admin, feed)), 'invalid_token');
    assert.is(await refusalOf(() => auth.replaceSigningKey(admin)), 'invalid_token');
  }));

test('knowing the id of a short token or of a local session is not enough to end it', () =>
  withAdmin(async ({ auth, short }) => {
    const local = (await auth.openSessionFor('admin')).refreshToken!;
    for (const id of [short.id, local.split('.')[0]]) {
      assert.is(
        await refusalOf(() => auth.refresh(`${id}.${'x'.repeat(43)}`)),
        'invalid_refresh_token',
      );
    }
    auth.verify(short.token);
    await auth.refresh(local);
  }));

test('two replacements at once both succeed, and leave one new key', () =>
  withAdmin(async ({ auth, otherNode, catalog, admin }) => {
    const [old] = catalog.state.signingKeys();
    const [first, second] = await Promise.all(
      [auth, otherNode()].map((node) => node.replaceSigningKey(admin)),
    );
    assert.equal(first, second);
    assert.is(catalog.state.signingKeys().length, 1);
    assert.not.ok(catalog.state.hasSigningKey(old!.id));
  }));

test('a node that lags accepts the tokens and tickets of the new key', () =>
  withAdmin(async ({ auth, laggingNode, admin }) => {
    const first = laggingNode();
    const second = laggingNode();
    await auth.replaceSigningKey(admin);
    const { accessToken } = await auth.logIn('admin', password);
    await first.auth.verifyAnew(accessToken);
    await second.auth.feedTickets.verify(
      auth.feedTickets.issue(auth.verify(accessToken), feed).ticket,
      feed,
    );
  }));

test.run();
