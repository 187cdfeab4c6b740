import { limits } from '../../proto/limits.ts';
import type { NodeSettings } from '../main.ts';
import { nameIn } from '../test/faults/programs/programs.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import {
  account,
  type BenchBroker,
  type BenchProcess,
  clusterSettings,
  inSync,
  logIn,
  startBroker,
  withBenchZooKeeper,
} from './bench-broker.ts';
import { jobsPerQueue, measureRound, type RoundResult } from './cluster/failover-round.ts';
import { failoverTable, type MeasuredFailure } from './cluster/failover-table.ts';
import type { Benchmark, BenchResult, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { short } from './harness/report.ts';

const partition = 1;
/** The queues of one partition. In five rounds, they have 100 running jobs. */
const queues = ['a', 'b', 'c', 'd', 'e'].map((letter) =>
  nameIn(partition, limits.partitionsDefault, `jobs-${letter}`),
);

/** Only an admin may move a leader. */
const admin = { ...account, username: 'admin' };
type Session = Awaited<ReturnType<typeof logIn>>;

interface Failure extends Omit<MeasuredFailure, 'rounds'> {
  /** Prepares the broker, makes a node fail, and starts that node again. */
  round(broker: BenchBroker, session: Session): ReturnType<typeof measureRound>;
}

interface LeaderFailure {
  /** A killed node's connections close at once. Those of a frozen node stay open. */
  readonly how: 'killed' | 'frozen';
  readonly isController?: boolean;
  /** The least number of planned leader changes just before the failure. */
  readonly changes?: number;
}

const afterKill = { sendSeconds: 1.5, jobSeconds: 3.5 };

const clusterFailures: readonly Failure[] = [
  { title: 'leader killed', goals: afterKill, round: failLeader({ how: 'killed' }) },
  {
    title: 'leader killed, also the controller',
    goals: afterKill,
    round: failLeader({ how: 'killed', isController: true }),
  },
  {
    title: 'leader killed after seven changes',
    goals: afterKill,
    round: failLeader({ how: 'killed', changes: 7 }),
  },
  { title: 'leader frozen', goals: { sendSeconds: 2.5 }, round: failLeader({ how: 'frozen' }) },
  {
    title: 'leader frozen, also the controller',
    goals: { sendSeconds: 3.5 },
    round: failLeader({ how: 'frozen', isController: true }),
  },
];

const singleNodeCrash: Failure = {
  title: 'single node killed and started',
  goals: {},
  round: ({ processes, url }, { token }) =>
    measureRound({ nodes: [url], token, queues, fail: () => killAndStart(processes[0]!) }),
};

function failLeader({ how, isController = false, changes = 1 }: LeaderFailure): Failure['round'] {
  return async ({ processes }, { client, token }) => {
    const { controller } = await inSync(client);
    const victim = processes.find(({ name }) => (name === controller) === isController)!;
    const others = processes.filter((node) => node !== victim);

    // The lead alternates between two nodes, and ends on the victim. That makes the victim the
    // preferred leader, so the controller leaves the lead there.
    for (let left = changes; left >= 0; left--) {
      const { name } = left % 2 === 0 ? victim : others[0]!;
      await waitUntil(`${name} leads`, () => client.moveLeader(partition, name).then(() => true));
      await client.queues.info(queues[0]!);
    }

    const result = await measureRound({
      nodes: [victim, ...others].map(({ url }) => url),
      token,
      queues,
      async hasRoles() {
        const now = await client.cluster();
        const { leader } = now.partitions.find((each) => each.partition === partition)!;
        return leader === victim.name && now.controller === controller;
      },
      fail: () => (how === 'frozen' ? victim.freeze() : victim.end('SIGKILL')),
    });
    // A frozen node is killed too. If it resumed, the election backoff would delay the next round.
    await killAndStart(victim);
    return result;
  };
}

async function killAndStart(node: BenchProcess): Promise<void> {
  await node.end('SIGKILL');
  await node.start();
}

/** Measures the rounds of each failure on one new broker, which has these `nodes`. */
async function measureOn(
  nodes: readonly Partial<NodeSettings>[],
  failures: readonly Failure[],
  scale: Scale,
) {
  const settings = nodes.map((node) => ({ ...node, adminPassword: admin.password }));
  await using broker = await startBroker(scale, settings);
  await createQueues(broker.client, queues);
  const urls = broker.processes.map(({ url }) => url);
  const measured: MeasuredFailure[] = [];

  for (const { title, goals, round } of failures) {
    // One access token could expire during a run with many rounds.
    const session = await logIn(urls, admin);
    await using _client = session.client;
    const rounds: RoundResult[] = [];
    while (rounds.length < scale.peerRounds) {
      const result = await round(broker, session);
      if (result === undefined) {
        scale.logProgress(`${title}: the roles changed too early, so the round is repeated`);
        continue;
      }
      rounds.push(result);
      const times = `send ${short(result.sendSeconds)} s, job ${short(result.jobSeconds)} s`;
      scale.logProgress(`${title}: ${times}, ${result.restarted} restarted`);
    }
    measured.push({ title, goals, rounds });
  }
  return { measured, durability: broker.durability };
}

async function run(scale: Scale): Promise<BenchResult> {
  const isAsked = ({ title }: Failure) => scale.only?.test(title) ?? true;
  const asked = clusterFailures.filter(isAsked);
  const parts: Awaited<ReturnType<typeof measureOn>>[] = [];
  if (asked.length > 0) {
    await withBenchZooKeeper(async (ensemble) => {
      parts.push(await measureOn(clusterSettings(ensemble, 'failover'), asked, scale));
    });
  }
  if (isAsked(singleNodeCrash)) {
    parts.push(await measureOn([{}], [singleNodeCrash], scale));
  }

  return {
    rows: [],
    findings: [],
    table: failoverTable(parts.flatMap(({ measured }) => measured)),
    remarks: [
      `The node that fails leads ${queues.length} queues. Each has two workers with a concurrency of 8, and ${jobsPerQueue} running jobs.`,
      'Right after the failure, two clients send a small job to each queue. The times count from the failure, for the slowest queue.',
      'The nodes and the SDK have their default timers.',
    ],
    durability: parts[0]?.durability ?? {},
  };
}

export const failover: Benchmark = {
  name: 'failover',
  asks: 'How long the SDK waits after a leader is killed or frozen, and how many jobs start again (needs ZooKeeper)',
  run,
};
