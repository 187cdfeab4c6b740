import { appendFileSync, closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type * as sdk from '../../../../tui/client/client.ts';
import { importReleased, type Release } from '../../compat/releases.ts';
import { missingSlowDisks } from '../../rig/disks/slow-disk.ts';
import { type SendStats, slownessOf } from '../../rig/neighbour.ts';
import { longPatienceMs, patienceMs, slowly, waitUntil } from '../../rig/wait-until.ts';
import { Random } from '../../simulation/random.ts';
import { createResources, Programs } from '../programs/programs.ts';
import type { Anomaly } from './checks/anomaly.ts';
import { loggedDeletions, loggedMiscounts } from './checks/check-counts.ts';
import { checkHistory } from './checks/check-history.ts';
import { mqttLogin } from './cluster-client.ts';
import { FaultCluster } from './fault-cluster.ts';
import { type Lane, lanes } from './fault-table.ts';
import type { History } from './history.ts';
import { measureNeighbour } from './measure-neighbour.ts';
import { MqttWorkload } from './mqtt-workload.ts';
import { type FaultRecord, type Outage, outagesOf } from './outages.ts';
import { StallWatch } from './stall-watch.ts';
import { type Fault, Storm } from './storm.ts';
import { Workload } from './workload.ts';

export interface FaultSettings {
  readonly seed: number;
  readonly nodes: number;
  /** How many extra nodes may join during the test. */
  readonly more: number;
  readonly isRoot: boolean;
  /** Runs one node on PostgreSQL and one on MariaDB. The others use SQLite. */
  readonly databases?: boolean;
  /** Adds MQTT clients of all QoS levels. */
  readonly mqtt?: boolean;
  /**
   * Whether other tests use the machine too. The clients then send less, and slowness is no
   * anomaly.
   */
  readonly sharesMachine?: boolean;
  /**
   * Runs few partitions, one ZooKeeper server and slow clients. The map of the leaders is read
   * only before each fault.
   */
  readonly isSmall?: boolean;
  /** The previous release, if the nodes start with it. The programs then use its SDK too. */
  readonly release?: Release;
  /**
   * The faults to inject: a fixed sequence, or random ones for `stormMs`. With `apart`, they never
   * overlap.
   */
  readonly plan:
    | { readonly stormMs: number; readonly apart: boolean }
    | { readonly faults: readonly Fault[] };
  /**
   * Keeps the clients at work after the faults until this is true, because a busy machine does less
   * in the same time.
   */
  readonly isEnough?: (history: History, devices: MqttWorkload | undefined) => boolean;
  /** Receives progress lines during the test. */
  readonly log?: (text: string) => void;
}

export interface FaultReport {
  readonly settings: FaultSettings;
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly outages: readonly Outage[];
  readonly anomalies: readonly Anomaly[];
  readonly judgedOrder: number;
  /** How many replicas moved to another node, and how many old ones were deleted. */
  readonly replicas: { readonly moved: number; readonly deleted: number };
  /** The time from the end of the last fault until all replicas were in sync. */
  readonly healedMs: number;
  /**
   * The send latency of a low-traffic producer on the busy cluster, measured after recovery. Not on
   * a shared machine.
   */
  readonly neighbour: SendStats | undefined;
  /** A line with the counts of the MQTT clients, if there were any. */
  readonly mqtt: string | undefined;
  /** The judgement of the programs' progress. */
  readonly stalls: StallWatch;
  readonly seconds: number;
  /** The directory with the nodes' logs and data. It is kept only if the test found an anomaly. */
  readonly directory: string | undefined;
}

/** The sizes of the cluster, and the speed of its clients. */
const scales = {
  usual: {
    partitions: 6,
    servers: 3,
    readDelayMs: undefined,
    devices: { messagesPerRound: 5, cutEvery: 1_000 },
  },
  small: {
    partitions: 3,
    servers: 1,
    readDelayMs: 3_000,
    devices: { messagesPerRound: 1, roundMs: 500, cutEvery: 100 },
  },
};
const scaleOf = ({ isSmall }: FaultSettings) => (isSmall ? scales.small : scales.usual);
/**
 * `healedMs`: the time for all replicas to get in sync. `decidedMs`: the time for the last sends.
 * `sendDelayMs`: the longest delay between two sends of the REST client. `stallMs`: the longest
 * time in which a program may have no success.
 */
const timings = {
  ownMachine: { healedMs: 60_000, decidedMs: 30_000, sendDelayMs: 40, stallMs: 20_000 },
  sharedMachine: {
    healedMs: longPatienceMs,
    decidedMs: longPatienceMs,
    sendDelayMs: 160,
    stallMs: patienceMs,
  },
};

function timingsOf({ sharesMachine, isSmall }: FaultSettings) {
  const usual = sharesMachine ? timings.sharedMachine : timings.ownMachine;
  return isSmall ? { ...usual, sendDelayMs: 5_000 } : usual;
}

/** The delay between two messages of a program to one queue or topic. */
const programDelayMs = 1_000;
/** The delay between faults that are injected one at a time. */
const calmMs = 2_000;
/** How long random faults are injected before the cluster gets a break to recover. */
const squallMs: [min: number, max: number] = [20_000, 45_000];

/**
 * Injects faults into a real cluster with ZooKeeper while producers and consumers use all nodes.
 * Then lets it recover, drains the queues and reports broken guarantees.
 */
export async function runClusterFaults(settings: FaultSettings): Promise<FaultReport> {
  const begunAt = performance.now();
  const { nodes, more, isRoot, databases = false, release, plan } = settings;
  let log = '';
  const logLine = (text: string) => {
    const line = `${((performance.now() - begunAt) / 1000).toFixed(1).padStart(7)} s  ${text}`;
    if (log !== '') {
      appendFileSync(log, `${new Date().toISOString()} ${line}\n`);
    }
    settings.log?.(line);
  };
  const rooted = { hasNetwork: isRoot, hasSmallDisk: isRoot && 'stormMs' in plan };
  const hasSlowDisks = missingSlowDisks() === undefined;
  const { partitions, servers } = scaleOf(settings);
  const shape = { nodes, more, partitions, servers, databases, release, hasSlowDisks, ...rooted };
  const cluster = new FaultCluster(shape, logLine);
  log = join(cluster.directory, 'storm.log');
  let keeps = true;
  try {
    const { storm, history, healing, ...rest } = await weather(cluster, settings, logLine);
    const { anomalies: found, judgedOrder } = checkHistory(history);
    const anomalies = [...found, ...healing, ...loggedMiscounts(cluster.directory)];
    keeps = anomalies.length > 0;
    const outages = outagesOf(storm.faults, history.sends);
    const seconds = (performance.now() - begunAt) / 1000;
    const directory = keeps ? cluster.directory : undefined;
    const report = {
      settings,
      history,
      faults: storm.faults,
      outages,
      anomalies,
      judgedOrder,
      replicas: { moved: storm.map.moves, deleted: loggedDeletions(cluster.directory) },
      seconds,
      directory,
      ...rest,
    };
    if (keeps) {
      keepHistory(cluster.directory, report);
    }
    return report;
  } finally {
    await cluster.close(keeps);
    if (keeps) {
      logLine(`logs and data are in ${cluster.directory}`);
    }
  }
}

interface Weathered {
  readonly storm: Storm;
  readonly history: History;
  readonly mqtt: string | undefined;
  readonly stalls: StallWatch;
  readonly healing: readonly Anomaly[];
  readonly healedMs: number;
  readonly neighbour: SendStats | undefined;
}

async function weather(
  cluster: FaultCluster,
  settings: FaultSettings,
  logLine: (text: string) => void,
): Promise<Weathered> {
  const { seed, plan, mqtt, sharesMachine, isSmall, isEnough = () => true } = settings;
  const { partitions, readDelayMs } = scaleOf(settings);
  const random = new Random(seed);
  const { healedMs, decidedMs, sendDelayMs, stallMs } = timingsOf(settings);
  await cluster.start();
  const workload = new Workload(cluster.client, partitions, random.fork());
  await workload.create();
  const devices = mqtt ? mqttWorkloadOf(cluster, settings) : undefined;
  await devices?.start();
  await using programs = await programsOf(cluster, settings);
  await programs.start(longPatienceMs);
  const stalls = new StallWatch(programs.progress, stallMs);
  logLine('the cluster serves, and its clients begin');
  const storm = new Storm(cluster, stalls, logLine);
  await storm.map.refresh();
  const watching = isSmall ? undefined : storm.watch();
  workload.start(sendDelayMs, readDelayMs);
  if ('stormMs' in plan) {
    await rage(storm, random, plan);
  } else {
    await follow(storm, random, plan.faults);
  }
  storm.end();
  await watching;
  const healing: Anomaly[] = [...storm.anomalies];
  const healingAt = performance.now();
  await cluster
    .healthy(healedMs)
    .catch((error: Error) => healing.push({ kind: 'unhealed' as const, text: error.message }));
  const tookMs = performance.now() - healingAt;
  logLine(`healed ${Math.round(tookMs)} ms after the last fault`);
  const hasDoneEnough = () => isEnough(workload.history, devices);
  if (healing.length === 0) {
    await waitUntil('the clients have done enough', hasDoneEnough, slowly);
  }
  if (healing.length === 0) {
    await stalls.expectProgress('after the last fault');
  }
  healing.push(...stalls.anomalies, ...(await programs.finish(healedMs)));
  const neighbour = sharesMachine ? undefined : await measureNeighbour(cluster.client);
  const slow = neighbour && slownessOf(neighbour);
  if (slow !== undefined) {
    healing.push({ kind: 'slow', text: slow });
  }
  for (const payload of await workload.endSending(decidedMs)) {
    healing.push({ kind: 'unanswered' as const, text: payload.split(' ', 1)[0]! });
  }
  healing.push(...((await devices?.finish(healedMs)) ?? []));
  await workload.drain();
  await workload.count();
  logLine('drained and counted');
  return {
    storm,
    history: workload.history,
    healing,
    healedMs: tookMs,
    neighbour,
    mqtt: devices?.summary,
    stalls,
  };
}

function mqttWorkloadOf(cluster: FaultCluster, settings: FaultSettings): MqttWorkload {
  return new MqttWorkload({
    login: mqttLogin,
    urls: () => cluster.nodes.flatMap(({ mqttAddress }) => mqttAddress ?? []),
    random: new Random(settings.seed + 1),
    levels: [0, 1, 2],
    ...scaleOf(settings).devices,
  });
}

/**
 * Creates programs with the SDK and mqtt.js. They use as many partitions as there are nodes, so
 * each node leads some.
 */
async function programsOf(
  { client, nodes }: FaultCluster,
  settings: FaultSettings,
): Promise<Programs> {
  const used = nodes.map((_, index) => index + 1);
  const resources = await createResources(client, used, scaleOf(settings).partitions);
  const previousSdk =
    settings.release && (await importReleased<typeof sdk>('tui/client/client.js'));
  return new Programs(nodes, resources, programDelayMs, previousSdk?.connect);
}

async function follow(storm: Storm, random: Random, faults: readonly Fault[]): Promise<void> {
  for (const [index, fault] of faults.entries()) {
    await storm.hold(calmMs);
    await storm.map.refresh();

    // Retry, because the leaders may not be known yet.
    const deadline = performance.now() + longPatienceMs;
    while (!(await storm.injectAlone(fault, random))) {
      if (performance.now() > deadline) {
        throw new Error(`Fault ${index + 1} of the plan found no target in ${longPatienceMs} ms.`);
      }
      await storm.hold(calmMs / 10);
      await storm.map.refresh();
    }
  }
  await storm.hold(calmMs);
}

async function rage(
  storm: Storm,
  random: Random,
  { stormMs, apart }: { readonly stormMs: number; readonly apart: boolean },
): Promise<void> {
  const raging = apart
    ? [rageApart(storm, random.fork())]
    : lanes.map((lane) => rageIn(storm, lane, random.fork()));
  const lulls = apart ? undefined : comeAndGo(storm, random.fork());
  await storm.hold(stormMs);
  storm.log('the storm ends');
  storm.end();
  await Promise.all([...raging, lulls]);
}

async function comeAndGo(storm: Storm, random: Random): Promise<void> {
  while (!storm.isOver) {
    await storm.hold(random.between(...squallMs));
    if (storm.isOver) {
      return;
    }
    storm.log('a lull');
    await storm.lull(anyOf(random.pick(lanes), random), random.fork());
  }
}

async function rageIn(storm: Storm, lane: Lane, random: Random): Promise<void> {
  for (;;) {
    await storm.holdBetweenLulls(random.between(...lane.gapMs));
    if (storm.isOver) {
      return;
    }
    await storm.inject(anyOf(lane, random), random.fork());
  }
}

/**
 * Injects random faults one at a time, with recovery in between, to measure the outage that each
 * causes.
 */
async function rageApart(storm: Storm, random: Random): Promise<void> {
  while (!storm.isOver) {
    await storm.injectAlone(anyOf(random.pick(lanes), random), random.fork());
    await storm.healthy();
    await storm.hold(calmMs);
  }
}

function anyOf({ faults }: Lane, random: Random): Fault {
  const weights = Object.fromEntries(
    Object.entries(faults).map(([name, [, weight]]) => [name, weight]),
  );
  return faults[random.weighted(weights)]![0];
}

function keepHistory(directory: string, { history, faults, anomalies }: FaultReport): void {
  const { sends, deliveries, settlements, failedReceives, finalCounts, ends, schedules } = history;
  const parts = {
    anomalies,
    faults,
    sends,
    deliveries,
    settlements,
    failedReceives,
    finalCounts,
    ends,
    schedules,
  };
  for (const [name, rows] of Object.entries(parts)) {
    const file = openSync(join(directory, `${name}.jsonl`), 'w');
    // The rows of an hour do not fit into one string.
    for (const row of rows) {
      writeSync(file, `${JSON.stringify(row)}\n`);
    }
    closeSync(file);
  }
}
