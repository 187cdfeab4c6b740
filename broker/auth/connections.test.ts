import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../proto/limits.ts';
import type { Identity } from './auth-interface.ts';
import { type AuthRig, refusalOf, withAuth } from './test/with-auth.ts';

const ana = { username: 'ana', password: 'correct horse' };
const admin = { user: 'admin', admin: true };

const withAna = (body: (rig: AuthRig, token: string, identity: Identity) => Promise<void>) =>
  withAuth(async (rig) => {
    await rig.auth.register(ana.username, ana.password);
    const { accessToken } = await rig.auth.logIn(ana.username, ana.password);
    await body(rig, accessToken, rig.auth.verify(accessToken));
  });

test('a connection outlives an access token, but an expired token opens none', () =>
  withAna(async ({ auth, clock }, token) => {
    const connections = [await auth.connect(ana), await auth.connect({ token })];
    clock.time += 10 * limits.accessTokenMs;
    for (const connection of connections) {
      assert.is(connection.identify().user, 'ana');
    }
    assert.is(await refusalOf(() => auth.connect({ token })), 'token_expired');
  }));

test('many connections of one user evict neither each other nor a session', () =>
  withAna(async ({ auth }, token) => {
    const first = await auth.connect(ana);
    for (let i = 0; i <= limits.sessionsPerUserMax; i++) {
      await auth.connect(ana);
    }
    assert.is(first.identify().user, auth.verify(token).user);
  }));

test('a connection ends with its password or its session', () =>
  withAna(async ({ auth }, token, identity) => {
    const byPassword = await auth.connect(ana);
    const byToken = await auth.connect({ token });
    await auth.changePassword(identity, ana.password, 'another password');
    auth.catalogChanged();
    assert.equal([byPassword.signal.aborted, byToken.signal.aborted], [true, false]);
    await auth.logOut(identity);
    assert.is(await refusalOf(byToken.identify), 'invalid_token');
  }));

test('a connection of a disabled user stays ended when the user is enabled again', () =>
  withAna(async ({ auth }) => {
    const connection = await auth.connect(ana);
    await auth.alterUser(admin, 'ana', { disabled: true });
    await auth.alterUser(admin, 'ana', { disabled: false });
    assert.is(await refusalOf(connection.identify), 'invalid_token');
  }));

test('a connection keeps the scope and the expiry of a service token, also one from another node', () =>
  withAna(async ({ auth, clock, laggingNode }, _, identity) => {
    const other = laggingNode();
    const scope = { pattern: 'logs', rights: ['publish'] } as const;
    const { token } = await auth.serviceTokens.create(identity, {
      name: 'ci',
      lifetimeMs: 60_000,
      ...scope,
    });
    const connection = await other.auth.connect({ token });
    assert.equal(connection.identify().scope, scope);
    clock.time += 60_000;
    assert.is(await refusalOf(connection.identify), 'token_expired');
  }));

test.run();
