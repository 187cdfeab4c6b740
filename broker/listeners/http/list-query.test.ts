import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Call } from '../../test/rig/http/call-app.ts';
import { withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';

/** Creates the queues, topics and subscriptions `a` and `b`. */
const withLists = (body: (alice: Call) => Promise<void>) =>
  withBrokerEdge(async ({ as }) => {
    const alice = await as('alice');
    for (const name of ['a', 'b']) {
      await alice('POST', '/v1/queues', { json: { name } });
      await alice('POST', '/v1/topics', { json: { name } });
      await alice('PUT', `/v1/subscriptions/${name}`, { json: { filter: name } });
    }
    await body(alice);
  });

test('a list has verdicts only if its query needs an overview', () =>
  withLists(async (alice) => {
    const hasVerdicts = {
      queues: {
        '': false,
        'sort=depth': false,
        'oldest=true': false,
        'sort=oldest': true,
        'sort=trouble': true,
      },
      subscriptions: {
        'order=desc': false,
        'why=false': false,
        'why=true': true,
        'sort=name': true,
        'seconds=0': true,
      },
    };
    for (const [list, queries] of Object.entries(hasVerdicts)) {
      for (const [query, expected] of Object.entries(queries)) {
        assert.is(
          'why' in (await alice('GET', `/v1/${list}?${query}`)).body[list][0],
          expected,
          `${list}?${query}`,
        );
      }
    }
  }));

test('lists issue and accept the same cursors as older releases', () =>
  withLists(async (alice) => {
    for (const [list, query, text] of [
      ['queues', '', 'na'],
      ['queues', 'sort=depth', 'depth 0 b'],
      ['queues', 'why=true', 'name 0 b'],
      ['topics', 'sort=name', 'na'],
      ['topics', 'sort=kept', 'kept 0 b'],
      ['subscriptions', 'why=true', 'na'],
    ] as const) {
      const url = `/v1/${list}?limit=1&${query}`;
      const cursor = Buffer.from(text).toString('base64url');
      assert.is((await alice('GET', url)).body.cursor, cursor, url);
      assert.is((await alice('GET', `${url}&cursor=${cursor}`)).body[list][0].name, 'b', url);
    }
  }));

test.run();
