import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeAuth } from './create-auth.ts';
import { type AuthRig, refusalOf, withAuth } from './test/with-auth.ts';

const correct = 'correct horse';
const admin = { user: 'admin', admin: true };

const logIn = (auth: NodeAuth, password: string, from = '10.0.0.1', name = 'ana') =>
  auth.connectDevice({ name, password, from }, () => false);
const times = <T>(count: number, work: (index: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, index) => work(index)));

const withAna = (body: (rig: AuthRig) => Promise<void>) =>
  withAuth(async (rig) => {
    await rig.auth.register('ana', correct);
    rig.hashed.length = 0;
    await body(rig);
  });

test('a thousand devices of one user cost at most two hashes, until the account changes', () =>
  withAna(async ({ auth, hashed }) => {
    await times(1_000, (index) => logIn(auth, correct, `10.0.0.${index % 200}`));
    assert.ok(hashed.length <= 2);
    for (const change of [{ disabled: true }, { disabled: false, password: 'another password' }]) {
      await auth.alterUser(admin, 'ana', change);
      assert.is(await refusalOf(() => logIn(auth, correct)), 'invalid_credentials');
    }
  }));

test('devices with their own passwords all get in, and a REST log-in goes before them', () =>
  withAna(async ({ auth, hashed }) => {
    for (let index = 0; index < 200; index++) {
      await auth.register(`device${index}`, `password ${index}`);
    }
    hashed.length = 0;
    const device = (index: number) =>
      logIn(auth, `password ${index}`, `10.0.0.${index}`, `device${index}`);
    await times(
      200,
      (index) =>
        (index === 0
          ? device(0).then(() => auth.logIn('ana', correct))
          : device(index)) as Promise<unknown>,
    );
    assert.ok(hashed.indexOf(correct) < 10);
  }));

test('a device that repeats a wrong password locks nobody out, but guessing is throttled', () =>
  withAna(async ({ auth }) => {
    await times(50, () => refusalOf(() => logIn(auth, 'an old password')));
    await logIn(auth, correct);
    const codes = await times(50, (index) =>
      refusalOf(() => logIn(auth, index === 49 ? correct : `guess ${index}`)),
    );
    assert.is(codes.at(-1), 'too_many_requests');
  }));

test('the password of a device that has left is not hashed', () =>
  withAna(async ({ auth, hashed }) => {
    await refusalOf(() =>
      auth.connectDevice({ name: 'ana', password: correct, from: '' }, () => true),
    );
    assert.equal(hashed, []);
  }));

test('a short token works at once on another node and for REST, only with its secret, until it expires', () =>
  withAna(async ({ auth, laggingNode, clock }) => {
    const other = laggingNode().auth;
    const identity = auth.verify((await auth.logIn('ana', correct)).accessToken);
    const request = {
      name: 'lamp',
      pattern: 'home',
      rights: ['publish'],
      lifetimeMs: 60_000,
      short: true,
    } as const;
    const { token } = await auth.serviceTokens.create(identity, request);
    assert.is((await logIn(other, token)).user, 'ana');
    assert.is(auth.verify(token).scope?.pattern, 'home');
    assert.is(
      await refusalOf(() => logIn(auth, token.slice(0, 25).padEnd(47, 'A'))),
      'invalid_token',
    );
    clock.time += 60_000;
    assert.is(await refusalOf(() => logIn(auth, token)), 'token_expired');
  }));

test.run();
