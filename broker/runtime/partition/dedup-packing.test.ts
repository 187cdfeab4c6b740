import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withRuntime } from '../test/with-runtime.ts';

const ann = { user: 'ann', admin: false };
const blank = {
  payload: Buffer.from('x'),
  contentType: 'text/plain',
  headers: [],
  key: '',
  dueAt: 0,
};

test('a partition with many dedup ids packs them', () =>
  withRuntime(async ({ router, runtime }) => {
    await router.createQueue(ann, 'q', {});
    for (const from of [0, 500, 1_000]) {
      const ids = Array.from({ length: 500 }, (_, n) => String(from + n));
      const messages = ids.map((dedupId) => ({
        ...blank,
        queue: 'q',
        sequence: undefined,
        dedupId,
      }));
      await router.send(ann, messages, {});
    }
    const sizes = runtime.queueRunners.flatMap(({ log }) => log.state.packedIds?.size ?? []);
    assert.equal(sizes, [1_500]);
  }));

test.run();
