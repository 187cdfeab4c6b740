import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNodeAndClient } from '../test/with-node.ts';

test('a list that is larger than the history gets every result', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'children' });
    const children = client.queue('children');
    const worker = children.work(({ key }) => key, { concurrency: 4, results: true });
    const payload = new Uint8Array(4_000_000);
    const keys = Array.from({ length: 40 }, (_, index) => `child-${index}`);
    const ends = await children.send(
      keys.map((key) => ({ key, payload, dedupId: key })),
      { wait: true, timeoutMs: 300_000 },
    );
    assert.equal(
      ends.map(({ result }) => result),
      keys,
    );
    await worker.stop();
  }));

test.run();
