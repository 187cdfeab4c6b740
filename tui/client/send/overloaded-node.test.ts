import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { replace } from '../../../broker/test/mqtt/mqtt-node.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { connect } from '../connect.ts';
import { withNode } from '../test/with-node.ts';

test('an overloaded node refuses sends and says so, and the retries store each message once', async () => {
  using _noWait = replace(limits, 'sendWaitMsMax', 0 as never);
  await withNode(async (node) => {
    await using stack = new AsyncDisposableStack();
    const admin = stack.use(await connect({ nodes: node.url, refreshToken: node.adminToken }));
    await admin.queues.create({ name: 'jobs' });

    const token = await node.tokenOf('ana');
    const retries: string[] = [];
    const open = () =>
      connect({
        nodes: node.url,
        token,
        onRetry: ({ error }) => retries.push(`${error.code} ${error.message}`),
      });
    const senders = (await Promise.all([open(), open(), open()])).map((one) => stack.use(one));

    let sent = 0;
    await waitUntil('a send is refused', async () => {
      const sends = Array.from({ length: 150 }, () =>
        senders[sent++ % 3]!.queue('jobs').send({ payload: sent }),
      );
      await Promise.all(sends);
      return retries.length > 0;
    });

    assert.match(retries[0]!, /^too_many_requests .*The node is overloaded/);
    assert.match(await (await fetch(`${node.url}/readyz`)).text(), 'This node is overloaded');
    assert.is((await admin.queues.info('jobs')).counts!.ready, sent);
  });
});

test.run();
