// A stored `postpone --rate 600/h` gave one job at a time in 0.6.0. No upgrade or restart may turn
// it into a burst.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../tui/client/client.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { withFixture, withUpgradedNode } from './old-data.ts';

const intervalMs = 6_000;

const takeAllAfterStart = (data: string) =>
  withUpgradedNode(data, {}, ({ admin }) => takeAll(admin));

async function postponeFlood(admin: Chasqui): Promise<void> {
  await admin.queues.create({ name: 'jobs' });
  const jobs = admin.queue('jobs');
  await jobs.send(Array.from({ length: 1_300 }, () => ({ payload: { project: 7 } })));
  await jobs.postpone('json.project:7', { rate: '600/h' });
}

/** Receives until no job is left, and returns their number. */
async function takeAll({ queues }: Chasqui): Promise<number> {
  const request = { max: 100, waitMs: 0, leaseMs: 3_600_000 };
  let count = 0;
  let batch: readonly unknown[];
  do {
    batch = await queues.messages.receive('jobs', request);
    count += batch.length;
  } while (batch.length > 0);
  return count;
}

// Each release ran `postponeFlood`, and was then killed.
for (const [release, commit] of [
  ['0.6.0', '3654ef45'],
  ['0.7.0', '87ad01de'],
] as const) {
  test(`a rule that ${release} has stored gives one job at a time after the upgrade and a restart`, () =>
    withFixture(`store-rate-rule-${commit}`, '2027-01-08T22:02Z', async (data) => {
      const upgradedAt = Date.now();
      const counts = [await takeAllAfterStart(data), await takeAllAfterStart(data)];

      const intervals = 1 + Math.floor((Date.now() - upgradedAt) / intervalMs);
      assert.ok(counts[0]! >= 1 && counts[0]! + counts[1]! <= intervals, `${counts} jobs began`);
    }));
}

test('a new rule starts with its whole rate, and gets no more from a restart', () =>
  withTemporaryDirectory(async (data) => {
    const first = await withUpgradedNode(data, {}, ({ admin }) =>
      postponeFlood(admin).then(() => takeAll(admin)),
    );
    assert.equal([first, await takeAllAfterStart(data)], [600, 0]);
  }));

test.run();
