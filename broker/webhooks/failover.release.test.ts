import * as assert from 'uvu/assert';
import { onTwoNodes } from '../test/failure-matrix/brokers.ts';
import { urlOf } from '../test/failure-matrix/stage.ts';
import { keepRealFailureTimers } from '../test/rig/cluster/failure-timers.ts';
import { withCluster } from '../test/rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../test/rig/test-unless.ts';
import { adminToken } from '../test/rig/test-users.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { secret, withTarget } from './test/with-target.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages));

test('a webhook keeps its concurrency while the leader moves, and goes on when the leader dies', () =>
  withTarget((target) =>
    withCluster(
      async (rig) => {
        const names = [...rig.nodes.keys()];
        rig.token = await adminToken(rig.nodes.get('n1')!.address, rig.nodes.get('n1')!.data);
        const options = {
          webhook: target.url,
          webhookSecret: secret,
          webhookConcurrency: 2,
          maxAttempts: 1,
          leaseMs: 3_600_000,
        };
        const { partition } = (
          await rig.call('n1', 'POST', '/v1/queues', { name: 'q', ...options })
        ).body;
        const pusherSeenBy = async (node: string): Promise<string> =>
          (
            await rig.call(node, 'GET', '/v1/queues/q/consumers')
          ).body.consumers[0].consumer.replace('webhook@', '');
        const first = await waitUntil('a pusher waits', () => pusherSeenBy('n1'));
        const [second, third] = names.filter((name) => name !== first) as [string, string];
        target.respond = () => undefined;
        const messages = Array.from({ length: 20 }, (_, payload) => ({ payload }));
        await rig.call(third, 'POST', '/v1/queues/q/messages', { messages });
        await target.received(2);

        const moved = await rig.call(third, 'PUT', `/v1/cluster/partitions/${partition}/leader`, {
          node: second,
        });
        assert.ok(moved.status < 300, JSON.stringify(moved));
        await target.received(4);
        assert.equal([await pusherSeenBy(third), target.mostOpen], [second, 2]);

        target.respond = () => 503;
        await rig.nodes.get(second)!.kill('SIGKILL');
        for (const node of [first, third]) {
          const causeAt = async () =>
            (await rig.call(node, 'GET', '/v1/queues/q/why')).body[0].cause;
          await waitUntil(
            `${node} says that the target is down`,
            async () => (await causeAt()) === 'webhook_down',
          );
        }
        target.respond = () => 200;
        const countsOf = async () => (await rig.call(third, 'GET', '/v1/queues/q')).body.counts;
        await waitUntil('all messages are acked', async () => (await countsOf()).acked === 20);
        assert.is(new Set(target.bodies).size, 20);
      },
      { webhookAllow: ['127.0.0.1'] },
    ),
  ));

test('a cut-off node pushes no webhook, although it has the only replica, and goes on when it is back', () =>
  withTarget((target) =>
    onTwoNodes(
      { run: (_, body) => body() },
      { copies: 1, isForCut: true },
      async ({ stage, operator, struck, link }) => {
        await stage.replaceToken();
        await using client = await stage.connect();
        const { name } = await client.queues.create({
          name: stage.newName(),
          webhook: target.url,
          webhookSecret: secret,
        });
        // One message becomes due every 600 ms, for ten minutes.
        await client
          .queue(name)
          .send(
            Array.from({ length: 1_000 }, (_, payload) => ({ payload, delayMs: payload * 600 })),
          );
        await target.received(1);

        link!.state = 'blackHole';
        await operator.node(struck).waits(/cut off/);
        const headers = { authorization: `Bearer ${stage.token.token}` };
        const metrics = async () =>
          (await fetch(`${urlOf(stage.ports, 'http')}/metrics`, { headers })).text();
        await waitUntil('the pusher stops', async () =>
          /^chasqui_webhooks\S*"working"\S* 0$/m.test(await metrics()),
        );
        const pushed = target.requests.length;

        link!.state = 'pass';
        link!.cutAll();
        await target.received(pushed + 2);
      },
    ),
  ));

test.run();
