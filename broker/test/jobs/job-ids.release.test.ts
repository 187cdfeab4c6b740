import { test } from 'uvu';
import { runJobIds } from './run-job-ids.ts';

test('for 30 further seeds, a dedup id names one job', async () => {
  for (let seed = 101; seed <= 130; seed++) {
    await runJobIds(seed);
  }
});

test.run();
