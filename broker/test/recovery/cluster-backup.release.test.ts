import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { rejection } from '../../../tui/client/test/rejection.ts';
import { withZooKeeper, zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { withProxy } from '../rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type Operator, withOperator } from './with-operator.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('four nodes that were backed up under load are restored elsewhere with every earlier message', () =>
  withOperator(async (operator) => {
    await operator.found(4);
    await operator.send(10);
    const stop = new AbortController();
    const loading = operator.keepBusy(stop.signal);
    const before = new Map(
      [...operator.confirmed].map(([queue, payloads]) => [queue, [...payloads]]),
    );
    const withFileOf = (node: string) => (step: string) => step.replace('n1.db', `${node}.db`);
    for (const node of operator.names) {
      await operator.follow('backups', 'Back up a cluster', node, withFileOf(node));
    }
    stop.abort();
    const settled = await loading;

    await withZooKeeper({ tickMs: 500 }, async (ensemble) => {
      await operator.stop(operator.names, 'SIGKILL');
      await operator.ensemble.kill();
      operator.setZooKeeper(ensemble);
      operator.machines = join(operator.directory, 'elsewhere');
      for (const node of operator.names) {
        await operator.follow('backups', 'Restore a cluster', node, withFileOf(node));
      }
      for (const node of operator.names) {
        await operator.launch(node);
      }
      for (const node of operator.nodes.values()) {
        await node.waits(/no cluster/);
      }
      const [plan] = (await operator.recover('--dry-run')).rows;
      assert.equal(
        [plan.answered, plan.safe, plan.missing[0].why],
        [operator.names, false, 'was restored, or has failed'],
      );
      assert.equal((await operator.recover('--accept-loss', plan.code)).rows[1], {
        recovered: true,
      });
      await operator.ready();
      await operator.inSync();

      for (const [queue, payloads] of before) {
        const waiting = await operator.waiting(queue);
        const known = new Set(operator.confirmed.get(queue));
        assert.is(new Set(waiting).size, waiting.length, `${queue} has a message twice`);
        assert.equal(
          waiting.filter((payload) => !known.has(payload)),
          [],
          `${queue} has foreign messages`,
        );
        assert.equal(
          payloads.filter((payload) => !settled.has(payload) && !waiting.includes(payload)),
          [],
          `${queue} lost`,
        );
        operator.confirmed.set(queue, waiting);
      }
      await operator.send(1);
      await operator.expectAll();
    });
  }));

test('a running client takes a restored cluster for another broker, until its configured address leads there', () =>
  withOperator(async (operator) => {
    await operator.found(3, '--partitions', '2');
    for (const node of operator.names) {
      await operator.chasqui('storage', 'backup', '--data', operator.data(node), `${node}.db`);
    }

    await withProxy(operator.node('n1').address, async (tunnel) => {
      await using client = await connect({
        nodes: tunnel.address,
        token: operator.token,
        onOutage() {},
      });
      await client.cluster();
      tunnel.refusing = true;
      tunnel.cutAll();
      await client.users.me();

      await restoreAll(operator, /waits for a leader of the catalog/);
      assert.match(
        (await rejection(client.users.me({ timeoutMs: 5_000 }))).message,
        'another timeline',
      );

      tunnel.refusing = false;
      await waitUntil('the client has learned anew', async () => {
        await client.users.me();
        return client.nodes.length === 4;
      });
      tunnel.refusing = true;
      tunnel.cutAll();
      await client.users.me();
    });
  }));

test('backups are tried beside their running cluster, and then restored twice with its ZooKeeper', () =>
  withOperator(async (operator) => {
    await operator.found(3, '--partitions', '2');
    await operator.send(3);
    const begunAt = Date.now();
    for (const node of operator.names) {
      await operator.chasqui('storage', 'backup', '--data', operator.data(node), `${node}.db`);
    }
    const endedAt = Date.now();
    const backedUp = new Map(
      [...operator.confirmed].map(([queue, payloads]) => [queue, [...payloads]]),
    );
    await operator.send(1);

    await refusedWithSameSecret(operator);
    await operator.follow('backups', 'Try a restore', 'n1', (step) =>
      step
        .replace(/zookeeper:\S+/, operator.ensemble.url('/chasqui-trial'))
        .replace('browse orders', 'browse q0'),
    );
    const lines = readFileSync(join(operator.directory, 'orders.jsonl'), 'utf8').trim().split('\n');
    assert.equal(
      lines.map((line) => JSON.parse(line).payload).sort(),
      backedUp.get('q0')!.toSorted(),
    );
    for (const { output } of operator.nodes.values()) {
      assert.not.match(output, /node_waits|cluster_recovered/);
    }
    await operator.expectAll();

    for (const reason of [
      /waits for a leader of the catalog/,
      /without this store, which was restored/,
    ]) {
      const backupAt = Date.parse((await restoreAll(operator, reason)).missing[0].backupAt);
      assert.ok(begunAt <= backupAt && backupAt <= endedAt);
      for (const [queue, payloads] of backedUp) {
        operator.confirmed.set(queue, [...payloads]);
      }
      await operator.send(1);
      await operator.expectAll();
    }
    assert.match(operator.node('n1').output, /ignores --copies 2, .* This cluster has 3/);
    assert.not.match(operator.node('n1').output, 'ignores --min-in-sync');
  }));

/**
 * A trial that has a path of its own, but the cluster's secret, is sent to the manual and not into
 * the cluster.
 */
async function refusedWithSameSecret(operator: Operator): Promise<void> {
  const coordinatorUrl = operator.ensemble.url('/first-trial');
  const recover = () => operator.recover('--coordinator', coordinatorUrl, '--wait', '0s');
  const { errors } = await recover();
  assert.match(
    errors,
    `no cluster at ${coordinatorUrl}, and no node waits there. Correct --coordinator, or start the nodes`,
  );
  assert.not.match(errors, 'stop confirming');
  await operator.chasqui('storage', 'restore', '--data', operator.data('copy'), 'n1.db');
  const copy = await operator.launch('copy', '--node', 'n1', '--coordinator', coordinatorUrl);
  await copy.waits(/was restored.*To restore the whole cluster/);
  assert.match(
    (await recover()).errors,
    /restored stores of n1 still have its secret.*backups\.md#try-a-restore/,
  );
  await copy.ended('SIGKILL');
  operator.nodes.delete('copy');
}

/** Restores all nodes, and begins the recovery while they start. Returns its plan. */
async function restoreAll(operator: Operator, reason: RegExp) {
  await operator.stop(operator.names);
  for (const node of operator.names) {
    await operator.chasqui('storage', 'restore', '--data', operator.data(node), `${node}.db`);
  }
  await (await operator.launch('n1', '--copies', '2', '--min-in-sync', '2')).waits(reason);
  const refusing = operator.recover('--wait', '2m');
  await operator.node('n1').waits(/chasqui cluster recover runs|went on without this store/);
  for (const node of ['n2', 'n3']) {
    await operator.launch(node);
  }
  const { rows, errors } = await refusing;
  const [plan] = rows;
  assert.match(errors, `confirmed messages. Accept the loss with --accept-loss ${plan.code}.`);
  for (const node of operator.nodes.values()) {
    await node.waits(reason);
  }
  assert.equal((await operator.recover('--accept-loss', plan.code)).rows, [
    plan,
    { recovered: true },
  ]);
  await operator.ready();
  await operator.inSync();
  return plan;
}

test.run();
