// `SEEDS=1-100 npm test -- job-ids.gate` runs other seeds.
import { test } from 'uvu';
import { runJobIds } from './run-job-ids.ts';

const [first = 0, last = first] = process.env.SEEDS?.split('-').map(Number) ?? [1, 3];

test('a dedup id names one job, whoever sends, cancels, repairs or finds it', async () => {
  for (let seed = first; seed <= last; seed++) {
    await runJobIds(seed);
  }
});

test.run();
