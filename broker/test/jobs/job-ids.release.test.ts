import { test } from 'uvu';
import { runJobIds } from './run-job-ids.ts';

test('for 50 further seeds, a dedup id names one job', async () => {
  for (let seed = 101; seed <= 150; seed++) {
    await runJobIds(seed);
  }
});

test.run();
