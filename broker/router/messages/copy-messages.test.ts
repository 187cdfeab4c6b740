import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { PartitionPort } from '../partition-ports.ts';
import type { Receipt } from './message-types.ts';

const ana = { user: 'ana', admin: false };
const content = { payload: Buffer.from('a'), contentType: 'text/plain', headers: [], key: '' };

for (const refused of [
  'partition_unavailable',
  'outcome_unknown',
  'not_enough_replicas',
] as const) {
  test(`a copy that gets ${refused} fails the whole call, so that the client retries`, () =>
    withRuntime(async ({ router }) => {
      await router.createQueue(ana, 'from', {});
      await router.createQueue(ana, 'to', {});
      const message = { queue: 'from', ...content, dueAt: 0, sequence: undefined };
      const [receipt] = (await router.send(ana, [message], {})) as Receipt[];

      const { request } = PartitionPort.prototype;
      PartitionPort.prototype.request = async () => ({
        type: 'published',
        outcomes: [{ refused }],
        copies: 0,
      });
      try {
        assert.is(
          await refusalOf(router.copy(ana, 'from', { to: 'to', ids: [receipt!.id] })),
          refused,
        );
      } finally {
        PartitionPort.prototype.request = request;
      }
    }));
}

test.run();
