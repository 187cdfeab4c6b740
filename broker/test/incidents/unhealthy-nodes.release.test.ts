// The incidents of unhealthy nodes, and a healthy cluster. table.ts explains the table. These rows
// share one cluster.
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { detailsOf, TestScreen } from '../../../tui/screen/test/with-screen.ts';
import { FaultCluster, missingRoot } from '../faults/cluster/fault-cluster.ts';
import { keepRealFailureTimers } from '../rig/cluster/failure-timers.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingSlowDisks, SlowDisk } from '../rig/disks/slow-disk.ts';
import { FakeClock } from '../rig/fake-clock.ts';
import { prometheusPackages, withPrometheus } from '../rig/http/with-prometheus.ts';
import { missingPackage } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { longPatienceMs, slowly, waitUntil } from '../rig/wait-until.ts';
import { withNodeProcess } from '../rig/with-node-process.ts';
import { Load } from './healthy-broker.ts';
import { expectWhy, noProblem } from './incident.ts';
import { type } from './on-call.ts';
import { askAt, bystander, type Scene, withScene } from './scene.ts';
import { row } from './table.ts';
import {
  amongThree,
  cutAmongFive,
  LengthyJobs,
  type Machines,
  type NodeHealthIncident,
  periodMs,
} from './unhealthy-nodes.ts';

keepRealFailureTimers();

const missing =
  (await missingRoot()) ??
  missingSlowDisks() ??
  missingPackage(...zookeeperPackages, ...prometheusPackages, 'libfaketime');
const shape = {
  nodes: 3,
  more: 2,
  hasNetwork: true,
  hasSmallDisk: false,
  partitions: 3,
  databases: false,
};
const patiently = { ...slowly, everyMs: 1_000 };

let shared: (Machines & { readonly token: string }) | undefined;

async function startCluster(): Promise<Machines & { readonly token: string }> {
  const cluster = new FaultCluster({ ...shape, servers: 1 }, console.log);
  const disk = new SlowDisk(join(cluster.directory, 'disk'));
  const clock = new FakeClock(join(cluster.directory, 'clock'));
  cluster.environments.set('n3', disk.environment).set('n2', clock.environment);
  await cluster.start().catch(async (error: unknown) => {
    await cluster.close(false);
    throw error;
  });
  return { cluster, disk, clock, token: await registerUser(cluster.nodes[0]!.url) };
}

async function closeCluster(): Promise<void> {
  await shared?.cluster.close(false);
  shared = undefined;
}

/** Runs `body` on the shared cluster. After a failure, the next row gets a new one. */
async function onCluster(body: (scene: Scene, machines: Machines) => Promise<void>): Promise<void> {
  const machines = shared ?? (await startCluster());
  shared = machines;
  const { cluster, token } = machines;
  const access = { nodes: cluster.nodes.map(({ url }) => url), token, onCallToken: token };
  await withScene(access, (scene) => body(scene, machines)).catch(async (error: unknown) => {
    await closeCluster();
    throw error;
  });
  await using client = await connect({ nodes: access.nodes, token, timeoutMs: longPatienceMs });
  await client.queues.remove(bystander);
}

/** The problems that n1 knows, as `node kind`. Asking for them costs less than a command. */
async function problemsIn(cluster: FaultCluster): Promise<string[]> {
  const { nodes } = (await cluster.client.cluster(cluster.nodes[0]!)).body as {
    nodes: { name: string; problems?: { kind: string }[] }[];
  };
  return nodes.flatMap(({ name, problems = [] }) => problems.map(({ kind }) => `${name} ${kind}`));
}

/** Asks one node, and fails unless `why` and the status name the cause, and nothing else. */
async function expectNamed(
  { title, details, advice, line }: NodeHealthIncident,
  node: string,
): Promise<void> {
  askAt(node);
  const [why, status] = await Promise.all([type('why', '--by-cause'), type('cluster', 'status')]);
  // A partition does not respond while its leader is silent.
  const causes = why.paragraphs.filter(
    ({ text }) => !/^\d+ partitions? did not respond/.test(text),
  );
  assert.is(
    causes.length,
    1,
    `something innocent is accused, or the cause is missing:\n${why.text}`,
  );
  causes[0]!.says(new RegExp(`^${title}[ :]`));
  why.says(details);
  why.says(advice);
  assert.equal(why.bareCommands, ['chasqui cluster status']);
  assert.is(status.text.match(/^problem /gm)?.length, 1, status.text);
  assert.not.match(status.text, /cut off|down: /);
  if (line !== undefined) {
    status.says(new RegExp(`^problem +${title}\\. `, 'm'));
    status.says(new RegExp(`^node ${line.node} +${line.state}[;:]`, 'm'));
  }
}

/**
 * Waits until all nodes have given the correct diagnosis for a whole period. A node that stalls by
 * chance restarts that.
 */
async function expectNamedEverywhere(
  incident: NodeHealthIncident,
  nodes: readonly string[],
): Promise<void> {
  const isSteady = async () => {
    const until = performance.now() + (incident.isPeriodic ? periodMs : 0);
    do {
      for (const node of nodes) {
        await expectNamed(incident, node);
      }
    } while (performance.now() < until);
    return true;
  };
  await waitUntil(`every node says: ${incident.title}`, isSteady, patiently);
}

async function expectOnHome(
  { access }: Scene,
  ...wanted: readonly (string | RegExp)[]
): Promise<void> {
  await using client = await connect({ nodes: access.nodes[0]!, token: access.onCallToken });
  await using ui = new TestScreen(client);
  await ui.resize(80, 24);
  const shows = () => wanted.every((part) => detailsOf(ui).match(part));
  await waitUntil('home names the cause', shows, { ...slowly, seen: () => detailsOf(ui) });
}

/** Fails unless the alert fires, and no other one that names a node or a queue. */
function expectAlert({ access }: Scene, labels: Readonly<Record<string, string>>): Promise<void> {
  const effects = 'ChasquiLacksCopies|ChasquiDiskFillsUp';
  return withPrometheus({ ...access, nodes: access.nodes.slice(0, 1) }, async (ask) => {
    const firing = async () => {
      const alerts = await ask(
        `sum without (alertstate, severity) (ALERTS{alertstate="firing", alertname!~"${effects}"})`,
      );
      assert.equal(
        alerts.map(({ metric }) => metric),
        [labels],
      );
      return true;
    };
    await waitUntil('only the alert of the cause fires', firing, patiently);
  });
}

/**
 * Sends a message now and then, so that the stores have something to write. Returns the function
 * that ends this.
 */
function keepSending({ client }: Scene): () => Promise<unknown> {
  const sends: Promise<unknown>[] = [];
  const timer = setInterval(
    () => sends.push(client.queue(bystander).send({ payload: 'news' })),
    500,
  );
  return () => {
    clearInterval(timer);
    return Promise.all(sends);
  };
}

async function check(
  incident: NodeHealthIncident,
  scene: Scene,
  machines: Machines,
): Promise<void> {
  const { cluster } = machines;
  const stopSending = keepSending(scene);
  const repair = await incident.begin(machines, scene);
  try {
    if (incident.line) {
      await waitUntil('n1 knows', async () => (await problemsIn(cluster)).length > 0, patiently);
    }
    const nodes = cluster.nodes.map(({ url }) => url);
    await expectNamedEverywhere(incident, nodes);
    await expectOnHome(scene, incident.title, incident.advice);
    if (incident.alert) {
      await expectAlert(scene, incident.alert);
    }
  } finally {
    await repair();
    await stopSending();
  }
  await waitUntil(
    'the problem has ended',
    async () => (await problemsIn(cluster)).length === 0,
    patiently,
  );
  await cluster.healthy(longPatienceMs);
  await scene.sendThroughBystander();
  await expectWhy([noProblem], true);
}

const titleOf = ({ name }: { name: string }) =>
  `${name}: why, the status and home name the cause and nothing else, and their advice repairs it`;

row(
  'a healthy cluster has no unhealthy node under heavy load, in a rolling restart or during a drain',
  missing,
  () =>
    onCluster(async (scene, { cluster }) => {
      const seen = new Set<string>();
      const check = async () => {
        for (const problem of await problemsIn(cluster)) {
          seen.add(problem);
        }
      };
      {
        await using load = new Load();
        await load.start(scene);
        // The slowest rule needs 15 s.
        const until = performance.now() + 16_000;
        await waitUntil(
          'the load has lasted',
          () => check().then(() => performance.now() > until),
          patiently,
        );
        assert.ok(Math.min(...load.done.values()) > 0);
      }
      for (const node of cluster.nodes) {
        await waitUntil('the node drains', () => cluster.client.setDraining(node.name, true));
        await node.stop();
        node.start();
        await cluster.healthy(longPatienceMs);
        await check();
        await waitUntil('the drain has ended', () => cluster.client.setDraining(node.name, false));
      }
      assert.equal([...seen], []);
      await expectWhy([noProblem], true);
    }),
);

for (const incident of [...amongThree, cutAmongFive]) {
  row(titleOf(incident), missing, () =>
    onCluster((scene, machines) => check(incident, scene, machines)),
  );
}

row(
  'a single node names its hung store and its slow store, and blames no worker',
  missingSlowDisks(),
  () =>
    withNodeProcess({}, async (node) => {
      const disk = new SlowDisk(join(node.data, 'disk'));
      await node.kill('SIGTERM');
      node.environment = disk.environment;
      await node.restart();
      await withScene(
        { nodes: [node.address], token: node.token, onCallToken: node.adminToken },
        async (scene) => {
          await scene.client.queues.create({ name: 'mails', leaseMs: 1_000, lateAfterMs: 1_000 });
          await scene.client
            .queue('mails')
            .send(Array.from({ length: 2_000 }, (_, payload) => ({ payload })));
          const jobs = new LengthyJobs();
          const hasQueue = (title: string) =>
            new RegExp(`^${title}: [^]*queue mails: ${title}, so sends and acks are`);
          try {
            disk.hang();
            scene.work('mails', jobs.run, { concurrency: 1 });
            await expectWhy([hasQueue('The store of node1 hangs')], true);
            disk.delay(300);
            await expectWhy([hasQueue('The store of node1 is slow')], true);
            const hasOneCause = async () =>
              (await type('queue', 'why', 'mails')).paragraphs.length === 1;
            await waitUntil('the queue names only the store', hasOneCause);
            (await type('cluster', 'status')).says(/^node node1 +slow store; /m);
          } finally {
            disk.heal();
            jobs.hurry();
          }
          await scene.allDone('mails');
          await expectWhy([noProblem], true);
        },
      );
    }),
);

test.after(closeCluster);
test.run();
