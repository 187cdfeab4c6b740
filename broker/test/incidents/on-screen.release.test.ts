// The incidents of queues, repaired by the keys of the screen. table.ts explains the table.
import { test } from 'uvu';
import { failingJobs } from './failing-jobs.ts';
import { expectWhy } from './incident.ts';
import { expectOnScreen } from './on-screen.ts';
import { onOneNode, row } from './table.ts';
import { waitingMessages } from './waiting-messages.ts';

for (const incident of [...failingJobs, ...waitingMessages]) {
  row(`${incident.name}: home names the cause, and its keys help`, undefined, () =>
    onOneNode({}, async (scene) => {
      const { causes } = await incident.stage(scene);
      await expectWhy(causes);
      await expectOnScreen(incident, scene);
    }),
  );
}

test.run();
