import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { accessKeyOf } from './access-keys.ts';
import { refusalOf, withAuth } from './test/with-auth.ts';

test('every node computes the same key until its token expires, and a log-in session has no key', () =>
  withAuth(async ({ auth, catalog, clock, otherNode }) => {
    await auth.ensureAdmin('correct horse');
    const admin = auth.verify((await auth.logIn('admin', 'correct horse')).accessToken);
    const wanted = {
      name: 'app',
      pattern: '*',
      rights: ['consume'],
      lifetimeMs: 60_000,
      sqs: true,
    } as const;
    const { accessKeyId, secretAccessKey } = await auth.serviceTokens.create(admin, wanted);
    const { accessKeys } = otherNode();
    const found = (await accessKeys.find(accessKeyId!))!;
    assert.equal([found.secretAccessKey, found.identify().admin], [secretAccessKey, false]);
    const ofSession = accessKeyOf(catalog, admin.sessionId).accessKeyId;
    assert.is(await refusalOf(() => accessKeys.find(ofSession)), 'invalid_token');
    clock.time += 60_000;
    assert.is(await refusalOf(() => accessKeys.find(accessKeyId!)), 'token_expired');
  }));

test.run();
