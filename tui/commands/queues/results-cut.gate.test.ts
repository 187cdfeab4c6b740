import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { connect } from '../../client/client.ts';
import { withCommands } from '../test/with-commands.ts';

const cases = [
  { limit: 'queueResults', max: 2, flags: '', says: 'spread the jobs over more queues' },
  { limit: 'partitionResults', max: 2, flags: '', says: 'This queue had the most' },
  {
    limit: 'queueBytes',
    max: 2_500,
    flags: '--dedup-until end --keep-acked-ids',
    says: 'runs twice',
  },
] as const;
const limitNames = {
  queueResults: 'queueResultsMax',
  partitionResults: 'partitionResultsMax',
  queueBytes: 'queueResultBytesMax',
} as const;

test.after.each(() => mock.restoreAll());

for (const { limit, max, flags, says } of cases) {
  test(`queue why names the limit ${limit} once it has cut results, and only for their queue`, () =>
    withCommands(
      async ({ run }) => {
        mock.property(limits as Record<string, unknown>, limitNames[limit], max);
        await run(`queue create q ${flags}`.trim());
        await run('queue create idle');
        await using ana = await connect({ context: 'ana' });
        const cutOf = async (queue: string) =>
          (await run(`queue why ${queue}`)).rows.find(({ cause }) => cause.endsWith('_cut'));

        for (const dedupId of ['a', 'b', 'c']) {
          assert.is(await cutOf('q'), undefined);
          await ana.queue('q').send({ payload: 1, dedupId });
          await (await ana.queue('q').receiveBatch())[0]!.ack({ result: 'x'.repeat(1_000) });
        }

        const { cause, facts } = await waitUntil('why names the cut', () => cutOf('q'));
        assert.equal([cause, facts.limit], [flags ? 'kept_ids_cut' : 'results_cut', limit]);
        assert.match((await run('queue why q', { terminal: { stdout: true } })).out, says);
        assert.is(await cutOf('idle'), undefined);
      },
      { partitions: 1 },
    ));
}

test.run();
