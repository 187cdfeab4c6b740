import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rejection } from '../test/rejection.ts';
import { withNodeAndClient } from '../test/with-node.ts';

test('with ifNotExists a program creates its queue and its topic at each start', () =>
  withNodeAndClient(async ({ queues, topics }) => {
    const again = { ifNotExists: true };
    for (let start = 1; start <= 2; start += 1) {
      assert.is((await queues.create({ name: 'jobs', maxAttempts: 3 }, again)).options.maxAttempts, 3);
      assert.is((await topics.create({ name: 'sales', partitions: 2, ttlMs: 1_000 }, again)).partitions.length, 2);
    }
    assert.is(
      (await queues.create({ name: 'jobs' }, again)).options.maxAttempts,
      3,
      'what is left out may be anything',
    );
    assert.is((await rejection(queues.create({ name: 'jobs', maxAttempts: 3 }))).code, 'queue_exists');
  }));

test('with ifNotExists and other options the error names the first difference', () =>
  withNodeAndClient(async ({ queues, topics }) => {
    const again = { ifNotExists: true };
    await queues.create({ name: 'jobs', maxAttempts: 3 });
    const queue = await rejection(queues.create({ name: 'jobs', private: false, maxAttempts: 5, ttlMs: 9 }, again));
    assert.equal([queue.code, queue.detail], ['queue_exists', 'It already exists with maxAttempts 3, not 5.']);
    await topics.create({ name: 'sales', partitions: 2 });
    const topic = await rejection(topics.create({ name: 'sales', partitions: 4 }, again));
    assert.equal([topic.code, topic.detail], ['topic_exists', 'It already exists with partitions 2, not 4.']);
  }));

test.run();
