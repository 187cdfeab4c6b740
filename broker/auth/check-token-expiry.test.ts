import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../proto/limits.ts';
import { refusalOf, withAuth } from './test/with-auth.ts';

const wanted = { name: 'app', pattern: '*', rights: ['consume'], lifetimeMs: 60_000 } as const;

test('every kind of token gets a retryable error while the clocks disagree on its expiry, and works again afterwards', () =>
  withAuth(async ({ auth, clock }) => {
    await auth.ensureAdmin('correct horse');
    const { accessToken, refreshToken } = await auth.logIn('admin', 'correct horse');
    const admin = auth.verify(accessToken);
    const { token, accessKeyId } = await auth.serviceTokens.create(admin, { ...wanted, sqs: true });
    const feed = { queue: 'orders' };
    const { ticket } = auth.feedTickets.issue(admin, feed);
    const connection = await auth.connect({ token });
    const uses = [
      () => auth.verify(accessToken),
      () => auth.verify(token),
      () => auth.connect({ token }),
      () => auth.accessKeys.find(accessKeyId!),
      () => auth.feedTickets.verify(ticket, feed),
      () => auth.refresh(refreshToken!),
    ];

    const trueTime = clock.time;
    clock.time += limits.refreshTokenMs;
    Object.assign(clock, { earliest: () => trueTime });
    for (const use of [...uses, connection.identify]) {
      assert.is(await refusalOf(use), 'catalog_unavailable', String(use));
    }

    clock.time = trueTime;
    for (const use of uses) {
      await use();
    }
  }));

test('a token that has expired by all clocks is refused for good, also while they disagree', () =>
  withAuth(async ({ auth, clock }) => {
    await auth.ensureAdmin('correct horse');
    const { accessToken, expiresAt } = await auth.logIn('admin', 'correct horse');
    clock.time = expiresAt + 3_600_000;
    Object.assign(clock, { earliest: () => expiresAt });
    assert.is(await refusalOf(() => auth.verify(accessToken)), 'token_expired');
  }));

test.run();
