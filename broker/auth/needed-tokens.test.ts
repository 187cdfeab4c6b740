import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { keyReplacementFeatureLevel } from '../../proto/feature-level.ts';
import { accessKeyOf } from './access-keys.ts';
import { withAuth } from './test/with-auth.ts';

const dayMs = 24 * 3_600_000;

test('a token is needed for 8 days after a call, also with its SQS key, and while a connection is open', () =>
  withAuth(async ({ auth, catalog, clock }) => {
    catalog.commitNow({ featureLevelRaised: { level: keyReplacementFeatureLevel } });
    const admin = auth.verify((await auth.openSessionFor(await auth.ensureAdmin())).accessToken);
    const create = (name: string, days = 90) =>
      auth.serviceTokens.create(admin, { name, pattern: '*', rights: ['publish'], lifetimeMs: days * dayMs });
    const needed = () => auth.neededTokens().map(({ named }) => named?.name);
    await create('unused');
    auth.verify((await create('for one job', 1)).token);
    auth.verify((await create('caller')).token);
    const key = await auth.accessKeys.find(accessKeyOf(catalog, (await create('key')).id).accessKeyId);
    key!.identify();
    const device = await create('device');
    await auth.connect(device);
    assert.equal(needed(), ['caller', 'key', 'device']);
    clock.time += 8 * dayMs;
    assert.equal(needed(), ['device']);
    await auth.serviceTokens.remove(admin, device.id);
    assert.equal(needed(), []);
  }));

test.run();
