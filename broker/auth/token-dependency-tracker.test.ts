import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { accessKeyOf } from './access-keys.ts';
import { refusalOf, withAuth } from './test/with-auth.ts';

const dayMs = 24 * 3_600_000;

test('a token is needed for 8 days after a call, also with its SQS key, and while a connection is open', () =>
  withAuth(async ({ auth, catalog, clock }) => {
    const admin = auth.verify((await auth.openSessionFor(await auth.ensureAdmin())).accessToken);
    const create = (name: string, days = 90) =>
      auth.serviceTokens.create(admin, {
        name,
        pattern: '*',
        rights: ['publish'],
        lifetimeMs: days * dayMs,
      });
    const needed = () => auth.neededTokens().map(({ named }) => named?.name);
    await create('unused');
    auth.verify((await create('for one job', 1)).token);
    auth.verify((await create('caller')).token);
    const key = await auth.accessKeys.find(
      accessKeyOf(catalog, (await create('key')).id).accessKeyId,
    );
    key!.identify();
    const device = await create('device');
    await auth.connect(device);
    assert.equal(needed(), ['caller', 'key', 'device']);
    clock.time += 8 * dayMs;
    assert.equal(needed(), ['device']);
    await auth.serviceTokens.remove(admin, device.id);
    assert.equal(needed(), []);
  }));

test('the expired key of a RedrivePolicy stays without permissions or warnings, until it is revoked', async () => {
  for (const how of ['removal', 'replacement', 'reset', 'disabling']) {
    await withAuth(async ({ auth, catalog, clock }) => {
      const logIn = async (name: string) =>
        auth.verify((await auth.openSessionFor(name)).accessToken);
      await auth.register('ana', 'correct horse battery');
      const wanted = {
        name: 'key',
        pattern: '*',
        rights: ['admin' as const],
        lifetimeMs: dayMs,
        sqs: true,
      };
      const key = await auth.serviceTokens.create(await logIn('ana'), wanted);
      const deadRoute = { setBy: 'ana', token: key.id, isSqsPolicy: true };
      catalog.commitNow({
        groupDefined: { name: 'jobs', owner: 'ana', options: { deadTo: 'failed', deadRoute } },
      });
      clock.time += 2 * dayMs;
      await auth.removeExpiredSessions();
      assert.equal([catalog.state.sessions.get(key.id)?.id, auth.neededTokens()], [key.id, []]);
      assert.is(await refusalOf(() => auth.accessKeys.find(key.accessKeyId!)), 'token_expired');
      assert.is(await refusalOf(() => auth.verify(key.token)), 'token_expired');
      const admin = await logIn(await auth.ensureAdmin());
      if (how === 'removal') {
        await auth.serviceTokens.remove(await logIn('ana'), key.id);
      } else if (how === 'replacement') {
        assert.is((await auth.replaceSigningKey(admin)).endedTokens[0]?.id, key.id);
      } else {
        await auth.alterUser(
          admin,
          'ana',
          how === 'reset' ? { password: 'another long one' } : { disabled: true },
        );
      }
      assert.is(catalog.state.sessions.get(key.id), undefined, how);
    });
  }
});

test.run();
