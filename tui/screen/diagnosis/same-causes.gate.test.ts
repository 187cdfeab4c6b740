// Demands the same causes from every surface. The node, the commands and the screen are real. Only
// the facts that the rules judge come from the cases.

import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterView } from '../../../broker/router/cluster/cluster-view.ts';
import { LeaderSurvey } from '../../../broker/router/lists/leader-survey.ts';
import { MqttClientService } from '../../../broker/router/mqtt/client-service.ts';
import { NodeRouter } from '../../../broker/router/node-router.ts';
import { AdmissionQueue } from '../../../broker/runtime/admission-queue.ts';
import { CredentialExpiryMonitor } from '../../../broker/runtime/time/credential-expiry-monitor.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { nodeRowOf } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { type BrokerCause, connect } from '../../client/client.ts';
import { withCommands } from '../../commands/test/with-commands.ts';
import type { ClusterFinding } from '../../operations/cluster/cluster-findings.ts';
import { topLine } from '../header-and-footer.ts';
import { lineText } from '../terminal/styled-line.ts';
import { TestScreen } from '../test/with-screen.ts';
import { readIncidents } from './poll-current-incidents.ts';
import { calmPartition, calmQueue, nodeCases, queueCases } from './test/cause-cases.ts';

const ofQueues = ['no_consumers', 'full'];
const cases = [
  'node_down',
  'node_stopped',
  'store_slow',
  'node_overloaded',
  'coordinator',
  'disk_low',
  'no_leader',
  'copies_missing',
  'token_expires',
  'zone_risk',
  'dropped_publishes',
  ...ofQueues,
];
const pairs = cases.flatMap((one, index) => cases.slice(index + 1).map((other) => [one, other]));
const dropped = {
  cause: 'dropped_publishes',
  user: 'ana',
  client: 'lamp',
  count: 1,
  ageMs: 0,
  problem: 'Refused.',
};

const withMqtt = { listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'] };

const kindsOf = (causes: readonly BrokerCause[]) => causes.map(({ kind }) => kind).sort();

/** Gives each case its own node and partition, so that neither explains the other. */
function clusterWith(view: ClusterView, pair: readonly string[]) {
  const nodeOf = (name: string, zone = name) => ({ ...view.nodes[0]!, name, zone });
  const staged = pair.map((cause) => nodeCases[cause]);
  return {
    ...view,
    ...staged[0]?.cluster,
    ...staged[1]?.cluster,
    nodes: [
      nodeOf('n2'),
      nodeOf('n3', pair.includes('zone_risk') ? 'n2' : 'n3'),
      ...staged.map((one, index) => ({ ...nodeOf(`n${index + 4}`), ...one?.n3 })),
    ],
    partitions: staged.map((one, partition) => ({
      ...calmPartition,
      ...one?.cluster?.partitions?.[0],
      partition,
    })),
  };
}

function stage(pair: readonly string[]): void {
  mock.reset();
  const describe = NodeRouter.prototype.cluster;
  mock.method(NodeRouter.prototype, 'cluster', async function (this: NodeRouter, actor: never) {
    return clusterWith(await describe.call(this, actor), pair);
  });
  mock.method(LeaderSurvey.prototype, 'health', ({ name }: { name: string }) => ({
    ...calmQueue,
    ...(pair.includes(name) && queueCases[name]!.health),
  }));
  mock.method(MqttClientService.prototype, 'symptoms', () =>
    pair.includes(dropped.cause) ? [dropped] : [],
  );
}

test.after.each(() => mock.reset());

test('for each pair of cases, why, home, the top line and the status show the same causes', () =>
  withCommands(async ({ run }) => {
    await using client = await connect({ context: 'ana' });
    for (const name of ofQueues) {
      await run(`queue create ${name}`);
      await run(`queue send ${name} 1`);
    }
    await using ui = new TestScreen(client);
    const onHome = () =>
      readIncidents(ui.screen).value?.incidents.flatMap(({ causes }) => causes) ?? [];

    for (const pair of pairs) {
      stage(pair);
      const wanted = pair.toSorted();
      const { rows } = await run('why');
      const findings: ClusterFinding[] = (await run('cluster status')).rows[0].findings;
      assert.equal(kindsOf(rows), wanted);
      assert.equal(kindsOf((await client.why()).causes), wanted);
      assert.equal(findings.map(({ cause }) => cause).sort(), wanted.filter(nodeRowOf));

      ui.screen.connection.polls.refresh();
      const showsThem = () => {
        const [, top = ''] = /[✖!] (.*?) {2}/.exec(lineText(topLine(ui.screen))) ?? [];
        assert.is(top, findings.map(({ short }) => short).join(', '));
        assert.equal(
          onHome()
            .map(({ title }) => title)
            .sort(),
          rows.map(({ title }) => title).sort(),
        );
        return true;
      };
      await waitUntil(`the screen shows ${pair}`, showsThem, { everyMs: 5 });
    }
  }, withMqtt));

const nothing = { causes: [], total: 0, sampled: 0, missingPartitions: 0 };

test("the client's earlier status adds no cause that the node no longer lists", () =>
  withCommands(async ({ run }) => {
    stage(['disk_low', 'copies_missing']);
    mock.method(NodeRouter.prototype, 'causes', async () => nothing);
    assert.equal((await run('why')).rows, []);
  }));

test('everyone sees an overload and a certificate, but other users and tokens see no token', () =>
  withCommands(async ({ run, url }) => {
    const token = (await run('token create shop --for q --publish --raw')).out.trim();
    const [certificate, ofAna] = ['certificate_expires', 'token_expires'].map(
      (cause) => nodeCases[cause]!.n3!.expiries![0]!,
    );
    const deleted = { kind: 'token', usedBy: 'the schedule nightly' };
    mock.getter(CredentialExpiryMonitor.prototype, 'near', () => [certificate, ofAna, deleted]);
    mock.getter(AdmissionQueue.prototype, 'isOverloaded', () => true);

    const forAll = ['certificate_expires', 'node_overloaded'];
    assert.equal(kindsOf((await run('why')).rows), [...forAll, 'token_expires']);
    for (const caller of ['--context bob', `--url ${url} --token ${token}`]) {
      assert.equal(kindsOf((await run(`why ${caller}`)).rows), forAll);
      assert.not.match((await run(`cluster status ${caller}`)).out, /shop|nightly/);
    }
  }));

test.run();
