import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Router } from '../../../router/router-interface.ts';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';

const shape = { nodes: 3, latecomers: 0, copies: 3, minInSync: 2, partitions: 3 };

test('a subscription that is late at another node is recorded, and the next leader ends that', async () => {
  const simulation = new Simulation(1, { cluster: true, change: calmCluster(shape) });
  const { actor } = simulation.world;
  const nodes = [...simulation.nodes.values()];
  for (const node of nodes) {
    void node.start();
  }
  await simulation.pass('the cluster serves', () => simulation.isServing(nodes), 60_000);

  const first = nodes.find(({ runtime }) => runtime!.runner(1)?.isServing)!;
  const other = nodes.find((node) => node !== first)!;
  const call = <T>(ask: (router: Router) => Promise<T>) =>
    simulation.wait('a response', other.call(ask));
  const records = () =>
    [...other.runtime!.runner(1)!.log.state.incidents.groups][0]?.incidents ?? [];

  const topic = await call((router) => router.topics.create(actor, 't', { partitions: 1 }));
  assert.not.ok(first.runtime!.runner(topic!.partitions[0]!)!.isServing);
  await call((router) =>
    router.subscriptions.put(actor, 's', { filter: '*/temp' }, { lateAfterMs: 1_000 }),
  );
  const message = {
    queue: '',
    key: '',
    contentType: '',
    headers: [],
    dueAt: 0,
    sequence: undefined,
  };
  const reading = { ...message, payload: Buffer.from('21'), topic: { name: 't', path: 'temp' } };
  await call((router) => router.send(actor, [reading], {}));
  await simulation.pass('a follower has the record', () => records().length === 1, 20_000);

  first.crash();
  const hasLeader = () =>
    nodes.filter((node) => node !== first).some(({ runtime }) => runtime!.runner(1)?.isServing);
  await simulation.pass('the failover', hasLeader, 60_000);
  await call((router) => router.subscriptions.update(actor, 's', { lateAfterMs: 0 }));
  await simulation.pass('the end is noted', () => records().some(({ until }) => until > 0), 90_000);

  const incidents = await call((router) => router.overview.incidents(actor, 'subscription', 's'));
  assert.equal(simulation.ledger.anomalies, []);
  assert.equal(
    incidents!.map(({ summary }) => summary),
    ['no consumers'],
  );
});

test.run();
