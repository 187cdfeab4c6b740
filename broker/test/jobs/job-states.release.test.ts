import { test } from 'uvu';
import { runJobStates } from './run-job-states.ts';

test('for 2,000 seeds, each job is in the state that the manual gives it', async () => {
  for (let seed = 1; seed <= 2_000; seed++) {
    await runJobStates(seed);
  }
});

test.run();
