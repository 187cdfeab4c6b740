import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type { RecoveryCalls } from '../../coordinator/coordinator.ts';
import {
  nodesIn,
  type OperatorFacts,
  RecoveryRefusal,
} from '../../core/cluster/recovery/combine-store-reports.ts';
import { isRestored, newestRecords } from '../../core/cluster/recovery/member-metadata.ts';
import {
  lostPartitions,
  planRecovery,
  type RecoveryPlan,
} from '../../core/cluster/recovery/plan-recovery.ts';
import {
  type CoordinatorView,
  isAccepted,
  judgeStore,
  type RecoveryRequest,
} from '../../core/cluster/recovery/store-admission.ts';
import type { StoreReport } from '../../core/cluster/recovery/store-report-types.ts';
import { type After, sleepOn } from '../time/clock.ts';
import { moveText } from './wait-reason-text.ts';

export interface RecoveryOptions extends OperatorFacts {
  /** A random id for this recovery. */
  readonly id: string;
  /** The URL of the coordinator. */
  readonly coordinatorUrl: string;
  readonly calls: RecoveryCalls;
  /** The partitions to revive. Empty means all that are lost. */
  readonly partitions: readonly number[];
  /** How long to wait for a node that gives no sign of life. */
  readonly waitMs: number;
  readonly after: After;
  /** Reads the coordinator at another URL. Undefined if it does not respond. */
  inspectAt(url: string): Promise<CoordinatorView | undefined>;
  /** Reports progress to the operator. */
  say(sentence: string): void;
}

const pollMs = 250;
/** The operator learns which nodes are awaited only after this time. */
const quietMs = 2_000;

/**
 * Asks the nodes for their reports and plans a recovery. Undefined if nothing is lost. The request
 * stays until the plan is carried out or the coordinator's session ends. Rejects with
 * `RecoveryRefusal`.
 */
export async function prepareRecovery(options: RecoveryOptions): Promise<RecoveryPlan | undefined> {
  const { calls, say } = options;
  const before = await inspect(calls);
  const request = requestFor(before, options);
  if (request === undefined) {
    return undefined;
  }
  const outcome = await new Promise((resolve) => calls.request(request, resolve));
  if (outcome !== 'done') {
    throw new RecoveryRefusal('Another recovery is beginning. Wait until it has ended.');
  }
  const work = request.partitions
    ? 'The nodes are checking their replicas.'
    : 'The nodes stop confirming, and check their stores.';
  say(
    before.nodes.size + before.announcements.length > 0 ? work : `${nobodyText(before, options)}.`,
  );
  const reports = await collectReports(request, options);
  if (reports.length === 0) {
    throw noReports(await inspect(calls), options);
  }
  await refuseLiveCluster(reports, options);
  const view = await inspect(calls);
  const lost = lostPartitions(view);
  const epochOf = ({ records }: CoordinatorView, partition: number) =>
    records.get(partition)?.record.leaderEpoch;
  const back = request.partitions?.find(
    (one) => !lost.includes(one) || epochOf(view, one) !== epochOf(before, one),
  );
  if (back !== undefined) {
    throw new RecoveryRefusal(
      `An in-sync replica of partition ${back} has come back. Nothing was changed.`,
    );
  }
  return planRecovery(request, view, reports, options);
}

/**
 * Writes a plan to the coordinator. The nodes then go on by themselves. Rejects with
 * `RecoveryRefusal`.
 */
export async function applyRecoveryPlan(
  { change }: RecoveryPlan,
  calls: RecoveryCalls,
): Promise<void> {
  const outcome = await new Promise((resolve) => calls.recover(change, resolve));
  if (outcome === 'done') {
    return;
  }
  const { history } = await inspect(calls);
  if ([history, ...history.revivals].some(({ id }) => id === change.request.id)) {
    return;
  }
  throw new RecoveryRefusal(
    'The cluster has changed since the plan was made. Run the command again.',
  );
}

function inspect(calls: RecoveryCalls): Promise<CoordinatorView> {
  return new Promise((resolve) => calls.inspect(resolve));
}

function nobodyText({ cluster }: CoordinatorView, { coordinatorUrl }: RecoveryOptions): string {
  if (cluster === undefined) {
    return `ZooKeeper has no cluster at ${coordinatorUrl}, and no node waits there`;
  }
  return `No node of the cluster at ${coordinatorUrl} runs`;
}

function noReports(view: CoordinatorView, options: RecoveryOptions): RecoveryRefusal {
  const silent = [...view.nodes.keys()].sort().join(', ');
  if (silent !== '') {
    return new RecoveryRefusal(
      `No node at ${options.coordinatorUrl} has reported. Restart ${silent}, and run the command again.`,
    );
  }
  const advice = view.cluster
    ? 'Start its nodes'
    : 'Correct --coordinator, or start the nodes with this one';
  return new RecoveryRefusal(`${nobodyText(view, options)}. ${advice}, and run the command again.`);
}

function requestFor(
  view: CoordinatorView,
  { id, partitions: wanted }: RecoveryOptions,
): RecoveryRequest | undefined {
  const lost = lostPartitions(view);
  const isOutdated =
    view.cluster === undefined || view.announcements.some(({ reason }) => reason === 'older');
  // The catalog must continue above all partitions, so they all take part.
  if (isOutdated || lost.includes(catalogPartition)) {
    return { id };
  }
  const sound = wanted.find((partition) => !lost.includes(partition));
  if (sound !== undefined) {
    throw new RecoveryRefusal(
      `Partition ${sound} is not lost. Lost partitions: ${lost.join(', ') || 'none'}.`,
    );
  }
  return lost.length === 0
    ? undefined
    : { id, partitions: wanted.length > 0 ? [...new Set(wanted)] : lost };
}

/**
 * Waits for the report of every known node. Only nodes that are checking their stores get longer
 * than `waitMs`.
 */
async function collectReports(
  request: RecoveryRequest,
  options: RecoveryOptions,
): Promise<readonly StoreReport[]> {
  const { calls, after, waitMs, say } = options;
  let reports: readonly StoreReport[] = [];
  let said = '';
  for (let waitedMs = 0; ; waitedMs += pollMs) {
    await sleepOn(after, pollMs);
    const view = await inspect(calls);
    const { announcements } = view;
    if (view.request?.id !== request.id) {
      throw new RecoveryRefusal(
        'Another recovery has begun, or ZooKeeper was unavailable. Run the command again.',
      );
    }
    const hasReported = (name: string) => reports.some(({ node }) => node === name);
    if (announcements.some(({ node, answered }) => answered === request.id && !hasReported(node))) {
      reports = await new Promise((resolve) => calls.readReports(request, resolve));
    }
    const checking = announcements.filter(({ node }) => !hasReported(node));
    const expected = expectedNodes(view, reports, options);
    const awaited = expected.filter((node) => !hasReported(node));
    const isComplete = expected.length > 0 && awaited.length === 0;
    if (isComplete || (waitedMs >= waitMs && checking.length === 0)) {
      return reports;
    }
    const sentence = `Waiting for ${awaited.join(', ') || 'the nodes'}.`;
    if (waitedMs < quietMs || sentence === said) {
      continue;
    }
    said = sentence;
    say(sentence);
  }
}

/**
 * The nodes that run. A recovery of the whole cluster also expects every node that any record
 * names.
 */
function expectedNodes(
  view: CoordinatorView,
  reports: readonly StoreReport[],
  given: OperatorFacts,
): string[] {
  const running = [...view.nodes.keys(), ...view.announcements.map(({ node }) => node)];
  const records = newestRecords([
    view.records,
    ...reports.map(({ note }) => Object.entries(note.records)),
  ]);
  const members =
    view.request?.partitions === undefined ? [...nodesIn(records), ...given.nodes] : [];
  return [...new Set([...running, ...members])].sort();
}

/**
 * Refuses if the stores' cluster is intact at the coordinator that they remember: `place` may then
 * be a typo.
 */
async function refuseLiveCluster(
  reports: readonly StoreReport[],
  options: RecoveryOptions,
): Promise<void> {
  const urls = new Set(
    reports.flatMap(({ note: { place } }) =>
      place && place !== options.coordinatorUrl ? [place] : [],
    ),
  );
  for (const url of urls) {
    const view = await options.inspectAt(url);
    if (view === undefined) {
      options.say(`The stores last joined at ${url}, which cannot be read.`);
    }
    // A coordinator that shows this request is the same one under another address.
    if (view?.cluster === undefined || view.request?.id === options.id) {
      continue;
    }
    const stores = reports.filter(
      ({ note, cluster }) => note.place === url && cluster?.id === view.cluster?.id,
    );
    const fits = ({ storageId, note, cluster, copies: logs }: StoreReport) =>
      storageId === note.storageId &&
      isAccepted(judgeStore({ storageId, note, clusterId: cluster?.id, logs }, view));
    if (stores.length === 0 || (view.nodes.size === 0 && !stores.every(fits))) {
      continue;
    }
    const nodes = stores.map(({ node }) => node).join(', ');
    if (stores.some(isRestored)) {
      throw new RecoveryRefusal(besideLiveText(url, nodes));
    }
    const state = view.nodes.size > 0 ? 'is running' : 'is intact';
    throw new RecoveryRefusal(
      `The cluster ${state} at ${url}. Start ${nodes} with that --coordinator. ${moveText}`,
    );
  }
}

const besideLiveText = (url: string, nodes: string) =>
  `The cluster is running at ${url}, and the restored stores of ${nodes} still have its secret. For a trial, give them a new secret and a new path: see docs/backups.md#try-a-restore. To replace that cluster, stop its nodes first.`;
