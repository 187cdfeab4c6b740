import * as assert from 'uvu/assert';
import { type ClusterEvents, connect, type KeyReplacement } from '../../../tui/client/client.ts';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { followEvents } from '../rig/http/follow-events.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const call = ({ address }: NodeProcess, token: string, path = '/v1/me', method = 'GET') =>
  fetch(`${address}${path}`, { method, headers: { authorization: `Bearer ${token}` } });
const replaceAt = (node: NodeProcess, token: string) =>
  call(node, token, '/v1/cluster/signing-key/replace', 'POST');
const refuses = (node: NodeProcess, token: string) =>
  waitUntil('the old token is refused', async () => (await call(node, token)).status === 401);
const logInAt = ({ address, data }: NodeProcess) =>
  waitUntil('admin.token works', () => adminToken(address, data));

test('the new key survives a crash and a clean restart', () =>
  withNodeProcess({}, async (node) => {
    await using admin = await connect({ nodes: node.address, token: node.adminToken });
    const signed = await admin.tokens.create({ name: 'signed', rights: ['watch'] });
    const short = await admin.tokens.create({ name: 'short', rights: ['watch'], short: true });
    await admin.replaceSigningKey();
    const renewed = await logInAt(node);
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      await node.kill(signal);
      await node.restart();
      const statuses = [node.token, signed.token, short.token, renewed].map(
        async (t) => (await call(node, t)).status,
      );
      assert.equal(await Promise.all(statuses), [401, 401, 200, 200]);
    }
    const { keptTokens } = (await (await replaceAt(node, renewed)).json()) as KeyReplacement;
    assert.equal(keptTokens, [{ id: short.id, username: 'admin', name: 'short' }]);
  }));

test('a follower replaces the key for all nodes, also for one that was down, and two nodes may do it at once', () =>
  withCluster(async (rig) => {
    const leader = (await rig.map('n1')).partitions.find(
      ({ partition }) => partition === 0,
    )!.leader;
    const [follower, absent] = [...rig.nodes].flatMap(([name, node]) =>
      name === leader ? [] : node,
    );
    const running = [rig.nodes.get(leader)!, follower!];
    await rig.call(leader, 'POST', '/v1/queues', { name: 'q' });
    await absent!.kill('SIGTERM');
    const follow = ({ address }: NodeProcess) =>
      followEvents(`${address}/v1/feed?queue=q`, { token: rig.token });
    const streams = await Promise.all(
      running.map((node) => waitUntil('the stream opens', () => follow(node))),
    );

    assert.is((await replaceAt(follower!, await logInAt(follower!))).status, 200);

    await waitUntil('the streams end', () => streams.every(({ hasEnded }) => hasEnded));
    await Promise.all(running.map(logInAt));
    await absent!.restart();
    const all = [...running, absent!];
    for (const node of all) {
      await refuses(node, rig.token);
    }

    const admin = await logInAt(absent!);
    const responses = await Promise.all(running.map((node) => replaceAt(node, admin)));
    assert.match(String(responses.map(({ status }) => status).sort()), /^200,(200|401)$/);
    for (const node of all) {
      await refuses(node, admin);
    }
    const [token] = await Promise.all(all.map(logInAt));
    const { events } = (await (
      await call(absent!, token!, '/v1/cluster/events')
    ).json()) as ClusterEvents;
    assert.is(events.filter(({ code }) => code === 'signing_key_replaced').length, 2);
  }));

test.run();
