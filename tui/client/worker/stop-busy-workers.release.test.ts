import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withProxy } from '../../../broker/test/rig/network/with-proxy.ts';
import { connect } from '../connect.ts';
import { createFilledQueues, totals } from '../test/filled-queues.ts';
import { gate } from '../test/gate.ts';
import { withNodeAndClient } from '../test/with-node.ts';

for (const transport of ['rest', 'auto'] as const) {
  test(`100 stops of busy workers behind a slow proxy leave no lease and no dead letter (${transport})`, () =>
    withNodeAndClient((admin, { url, adminToken }) =>
      withProxy(url, async (proxy) => {
        proxy.delayMs = 15;
        const queues = await createFilledQueues(admin, 50, 100);
        let done = 0;
        for (let round = 0; round < 2; round++) {
          const client = await connect({
            nodes: proxy.address,
            learnNodes: false,
            refreshToken: adminToken,
            transport,
          });
          const busy = gate();
          const goal = done + 300 + round * 7;
          for (const { name } of queues) {
            void client.queue(name).work(() => ++done === goal && busy.open());
          }
          await busy.opened;
          await client.close();
          assert.equal(await totals(queues), { leased: 0, dead: 0, acked: done });
        }
      }),
    ));
}

test.run();
