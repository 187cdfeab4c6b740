import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { publish, withTopic } from './test/topic-calls.ts';

test('a day that its month does not have is refused wherever a request has a time', () =>
  withTopic(async (alice) => {
    const statusesOf = async (time: string) => {
      const responses = [
        await alice('GET', `/v1/topics/orders/messages?from=${time}`),
        await alice('GET', `/v1/topics/orders/messages?search=after:${time}`),
        await alice('PUT', '/v1/subscriptions/s', { json: { filter: 'orders', start: { time } } }),
        await alice('POST', '/v1/subscriptions/s/seek', { json: { to: { time } } }),
        await publish(alice, { payload: 1, deliverAt: time }),
      ];
      return responses.map(({ status }) => status);
    };
    assert.equal(await statusesOf('1968-02-29T00:00:00Z'), [200, 200, 201, 200, 201]);
    assert.equal(await statusesOf('1969-02-29T00:00:00Z'), [400, 400, 400, 400, 400]);
  }));

test('a refused query says what to write instead', () =>
  withTopic(async (alice) => {
    const problemOf = async (url: string) =>
      Object.values((await alice('GET', url)).body.issues[0]).join(' ');
    assert.is(
      await problemOf('/v1/queues?around=a&cursor=YQ'),
      '/query/around cannot be combined with cursor: leave one of them out',
    );
    const [, example] = /^\/query\/match is not a supported pattern: .*"(.+)"$/.exec(
      await problemOf('/v1/queues?match=a%2B'),
    )!;
    assert.is((await alice('GET', `/v1/queues?match=${encodeURIComponent(example!)}`)).status, 200);
  }));

test('a time without a zone is refused, and an offset of whole hours is read', () =>
  withTopic(async (alice) => {
    assert.is(
      (await alice('GET', '/v1/topics/orders/messages?from=1968-02-29T00:00:00')).status,
      400,
    );
    const time = '1970-01-02 02:00:00+02';
    const { body } = await alice('PUT', '/v1/subscriptions/s', {
      json: { filter: 'orders', start: { time: '1970-01-01 02:00:01+02' } },
    });
    assert.equal(body.start, { time: '1970-01-01T00:00:01.000Z' });
    assert.is((await publish(alice, { payload: 1, deliverAt: time })).status, 201);
  }));

test.run();
