// Release 0.1.0 (c4bb6b09) wrote this store at feature level 4, and was then killed.
//
// Ben granted leo `admin` on his topic `orders`, and the admin granted it on the unused name
// `later`. Ana then created the queues `orders` and `later`. She also has a service token `shop`,
// a private queue `hook` with a webhook, and paused schedules for the queues `later` and `reused`.
// She deleted `reused`, and ben created a queue of that name.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { take, withFixture, withOldStore, withUpgradedNode } from '../compat/old-data.ts';
import { requestWithRetries } from '../rig/http/request-with-retries.ts';
import { userToken } from '../rig/test-users.ts';

const fixture = 'store-older-grants';
const date = '2027-01-09';

test("an older grant keeps what it was given for, and loses another owner's namesake", () =>
  withFixture(fixture, date, async (data) => {
    // The second start reads the result from a checkpoint.
    for (let start = 0; start < 2; start++) {
      await withUpgradedNode(data, {}, async ({ nodes }) => {
        const leo = await userToken(nodes, 'leo');
        const purge = async (path: string) =>
          (await requestWithRetries('POST', `${nodes}/v1${path}/purge`, undefined, leo)).status;
        const paths = ['/topics/orders', '/queues/orders', '/queues/later'];
        assert.equal(await Promise.all(paths.map(purge)), [200, 403, 200]);
      });
    }
  }));

test("an older schedule sends to its own queue, and not to another owner's namesake", () =>
  withOldStore(fixture, { date }, async ({ nodes }) => {
    await using ana = await connect({ nodes, token: await userToken(nodes) });

    await ana.schedules.run('later');
    assert.is((await take(ana.queue('later'), 1))[0]!.json(), 'tick');
    assert.is(await ana.schedules.run('reused').catch(({ code }) => code), 'queue_not_found');
  }));

test('after a handover, an older webhook still depends on the permissions of its first owner', () =>
  withOldStore(fixture, { date }, async ({ admin }) => {
    await admin.users.handOver('ana', { to: 'ben', pattern: 'hook' });

    const { owner, webhookSetBy } = await admin.queue('hook').info();
    assert.equal([owner, webhookSetBy], ['ben', 'ana']);
  }));

test('replacing the signing key lists an older service token, whose form is unknown', () =>
  withOldStore(fixture, { date }, async ({ admin }) => {
    const { olderTokens } = await admin.replaceSigningKey();
    assert.equal(olderTokens, [{ id: 'xc1hGWrrm0pIAvMy8GweAw', username: 'ana', name: 'shop' }]);
  }));

test.run();
