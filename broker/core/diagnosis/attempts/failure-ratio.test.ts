import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFailing } from '../../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import type { GroupHealth } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import { shareOf } from '../test/random-queues.ts';
import { FailureRatio } from './failure-ratio.ts';

/** Whether a queue with 50 waiting retries is failing after 300 deliveries of `batch` messages. */
function isFailingAfter(fails: () => boolean, everyMs: number, batch = 1): boolean {
  const share = new FailureRatio(0, 0, 0);
  for (let n = 0; n < 300; n++) {
    const failed = fails() ? batch : 0;
    share.add(failed, batch - failed, n * everyMs);
  }
  const tries = [
    {
      failed: 0,
      acked: 0,
      recent: share,
      hasAcked: true,
      ackedEver: 0,
      isReturned: false,
      errors: [],
    },
  ];
  return isFailing({ options: {}, retrying: 50, symptoms: { tries } } as unknown as GroupHealth);
}

for (const [name, everyMs, batch] of [
  ['a job a minute', 60_000, 1],
  ['two jobs a second', 500, 1],
  ['batches that fail whole', 10, 100],
] as const) {
  test(`with ${name}, 3 % of failures are healthy and 25 % are not`, () => {
    const red = (rate: number) =>
      shareOf(100, (random) => isFailingAfter(() => random() < rate, everyMs, batch));
    assert.ok(red(0.03) <= 0.01);
    assert.ok(red(0.25) >= 0.99);
  });
}

test.run();
