import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withBrokerEdge } from '../test/rig/http/with-broker-edge.ts';

test('a watch token reads the feeds that its pattern names, and no stored messages', () =>
  withBrokerEdge(async ({ as, call }) => {
    const ann = await as('ann');
    await ann('POST', '/v1/topics', { json: { name: 'sales', private: true } });
    const statusesOf = async (pattern: string) => {
      const { token } = (
        await ann('POST', '/v1/tokens', { json: { name: 't', pattern, rights: ['watch'] } })
      ).body;
      const paths = [
        'feed?topic=sales',
        'feed?filter=sales/eu',
        'feed?filter=%23',
        'retained?filter=%23',
        'topics/sales/messages',
      ];
      return Promise.all(
        paths.map(async (path) => (await call('GET', `/v1/${path}`, { token })).status),
      );
    };
    const { token } = (await ann('POST', '/v1/tokens', { json: { name: 't', rights: ['watch'] } }))
      .body;
    const refused = await call('GET', '/v1/topics/sales/messages', { token });
    assert.is(refused.body.detail, 'This token lacks the consume permission.');
    assert.equal(await statusesOf('*'), [200, 200, 200, 403, 403]);
    assert.equal(await statusesOf('sales'), [200, 200, 403, 403, 403]);
    assert.equal(await statusesOf('other'), [403, 403, 403, 403, 403]);
  }));

test.run();
