import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type AuthRig, refusal, refusalOf, withAuth } from './test/with-auth.ts';

const password = 'correct horse';
const wish = { name: 'shop', pattern: '*', rights: ['publish'], lifetimeMs: 3_600_000 } as const;

interface People extends AuthRig {
  /** An access token of a new session. */
  readonly logIn: (name: string) => Promise<string>;
  /** A token for a program. */
  readonly program: string;
}

/** Ada has a token for a program, and `admin` is an admin whose password nobody knows. */
const withPeople = (body: (people: People) => Promise<void>) =>
  withAuth(async (rig) => {
    const { auth } = rig;
    await auth.register('ada', password);
    await auth.ensureAdmin();
    const logIn = async (name: string) => (await auth.logIn(name, password)).accessToken;
    const { token } = await auth.serviceTokens.create(auth.verify(await logIn('ada')), wish);
    await body({ ...rig, logIn, program: token });
  });

test('a password change keeps service tokens, and ends other sessions', () =>
  withPeople(async ({ auth, logIn, program }) => {
    const own = await logIn('ada');
    const other = await logIn('ada');
    // Plugins rely on the return type.
    await (auth.changePassword(
      auth.verify(own),
      password,
      'another horse',
    ) satisfies Promise<void>);
    assert.is(auth.serviceTokens.list(auth.verify(own)).length, 1);
    auth.verify(own);
    auth.verify(program);
    assert.match((await refusal(() => auth.verify(other))).detail ?? '', /password was changed/);
  }));

test('a reset by an admin ends all sessions and tokens of the user, and says how many tokens', () =>
  withPeople(async ({ auth, logIn, program }) => {
    const session = await logIn('ada');
    const admin = auth.verify((await auth.openSessionFor('admin')).accessToken);
    assert.is((await auth.alterUser(admin, 'ada', { password: 'another horse' })).endedTokens, 1);
    for (const token of [session, program]) {
      assert.match(
        (await refusal(() => auth.verify(token))).detail ?? '',
        /admin set a new password/,
      );
    }
  }));

test('the first admin sets a password without an old one, and the session of the machine stays', () =>
  withPeople(async ({ auth, logIn }) => {
    const { refreshToken = '' } = await auth.openSessionFor('admin');
    const local = async () => auth.verify((await auth.refresh(refreshToken)).accessToken);
    await auth.changePassword(await local(), undefined, password);
    assert.ok(auth.verify(await logIn('admin')).admin);
    await auth.alterUser(await local(), 'admin', { password: 'another horse' });
    assert.is((await local()).user, 'admin');
    const ada = auth.verify(await logIn('ada'));
    assert.is(
      await refusalOf(() => auth.changePassword(ada, undefined, 'another horse')),
      'invalid_credentials',
    );
  }));

test('the session of the machine ends when its user is disabled', () =>
  withPeople(async ({ auth }) => {
    const { refreshToken = '' } = await auth.openSessionFor('ada');
    const admin = auth.verify((await auth.openSessionFor('admin')).accessToken);
    await auth.alterUser(admin, 'ada', { disabled: true });
    assert.is(await refusalOf(() => auth.refresh(refreshToken)), 'invalid_refresh_token');
  }));

test.run();
