import type { VersionedRecord } from '../replica/partition-record.ts';
import { newestSettings, type ReplicationSettings } from '../replica/raise-replication-factor.ts';
import type { ClusterRecord, PartitionRevival, Timeline } from './cluster-timeline.ts';
import { isRestored, newestRecords } from './member-metadata.ts';
import { type CoordinatorView, staleReplicasOf } from './store-admission.ts';
import type { StoreReport } from './store-report-types.ts';

/** A recovery cannot go ahead. The message tells the operator why, and what to do. */
export class RecoveryRefusal extends Error {
  override readonly name = 'RecoveryRefusal';
}

/**
 * The operator's description of the cluster. It counts only where the stores have no records of it.
 */
export interface OperatorFacts extends ReplicationSettings {
  /** Node names, in addition to those in the records. */
  readonly nodes: readonly string[];
}

/** A node whose store cannot be relied on. */
export interface MissingNode {
  readonly node: string;
  readonly why:
    | 'did not answer'
    | 'is empty'
    | 'belongs to another history'
    | 'was restored, or has failed';
  /** When the backup of a restored store was made, in ms since 1970, if that is known. */
  readonly backupAt?: number;
}

/** The stores that can take part in a recovery, and their combined knowledge of the cluster. */
export interface StoreSurvey {
  readonly cluster: ClusterRecord;
  /** The newest timeline of which a store has reported. */
  readonly history: Timeline;
  /** Whether the coordinator has a later timeline, of which no store has reported. */
  readonly goesBack: boolean;
  /**
   * The reports of that timeline, by node name. Restored stores are among them, although they count
   * as missing.
   */
  readonly stores: readonly StoreReport[];
  /**
   * The revivals for which a store must still keep old replicas aside. `stores` leaves these
   * replicas out.
   */
  readonly unfinished: readonly PartitionRevival[];
  /** The newest known record of each partition. */
  readonly records: ReadonlyMap<number, VersionedRecord>;
  readonly missing: readonly MissingNode[];
}

/**
 * Sorts the reports into those that take part and those that are missing. Throws `RecoveryRefusal`.
 */
export function surveyStores(
  view: CoordinatorView,
  reports: readonly StoreReport[],
  given: OperatorFacts,
): StoreSurvey {
  const ofCluster = reportsOfCluster(view, reports);
  const timeline = newestTimeline(view, ofCluster);
  const isOfTimeline = ({ note }: StoreReport) => note.history.id === timeline.id;
  const goesBack =
    view.cluster !== undefined &&
    timeline.id !== view.history.id &&
    timeline.recoveries <= view.history.recoveries;
  const taking = ofCluster
    .filter((store) => takesPart(store, timeline))
    .sort((a, b) => (a.node < b.node ? -1 : 1));
  if (taking.length === 0) {
    throw noUsableStore(reports, ofCluster);
  }
  const revivals = isWhole(view)
    ? timeline.revivals.map((one) => continuedIn(taking, one))
    : timeline.revivals;
  const unfinished = revivals.filter((revival) =>
    taking.some((store) => oldIn(store, [revival]).length > 0),
  );
  const stores = taking.map((store) => {
    const old = oldIn(store, unfinished);
    return { ...store, copies: store.copies.filter(({ partition }) => !old.includes(partition)) };
  });
  const fromMetadata = stores.filter(isOfTimeline).map(({ note }) => Object.entries(note.records));
  const records = newestRecords([
    ...fromMetadata,
    view.history.id === timeline.id ? view.records : [],
  ]);
  if (records.size === 0 && given.nodes.length === 0) {
    throw new RecoveryRefusal(
      'These stores do not list the nodes of their cluster. Name them all: --nodes n1,n2,n3.',
    );
  }
  const { id, partitions } = stores[0]!.cluster!;
  const { copies, minInSync } =
    newestSettings([view.cluster, ...stores.map(({ note }) => note.cluster)]) ?? given;
  const members = [...nodesIn(records), ...(goesBack ? nodesIn(view.records) : [])];
  const missing = [...new Set([...members, ...given.nodes, ...ofCluster.map(({ node }) => node)])]
    .sort()
    .flatMap((node) => {
      const why = whyMissing(node, reports, stores, view);
      const { backupAt } = stores.find((store) => store.node === node)?.note ?? {};
      return why === undefined ? [] : [{ node, why, ...(backupAt !== undefined && { backupAt }) }];
    });
  return {
    cluster: { id, partitions, copies, minInSync },
    history: timeline,
    goesBack,
    stores,
    unfinished,
    records,
    missing,
  };
}

/**
 * A store that reported to a timeline's recovery, but has not adopted it yet, is unchanged since
 * and takes part too.
 */
function takesPart({ note }: StoreReport, timeline: Timeline): boolean {
  return (
    note.history.id === timeline.id || timeline.stores.some(({ token }) => token === note.token)
  );
}

function noUsableStore(
  reports: readonly StoreReport[],
  ofCluster: readonly StoreReport[],
): RecoveryRefusal {
  const seen = reports.map((report) => {
    const { node, cluster, note } = report;
    if (cluster === undefined) {
      return `${node} is empty`;
    }
    if (note.place === undefined) {
      return `${node} has run as a single node`;
    }
    return `${node} belongs to another ${ofCluster.includes(report) ? 'timeline' : 'cluster'}`;
  });
  const advice =
    "Start the nodes that have the cluster's data, or restore backups with chasqui storage restore on stopped nodes and start them";
  return new RecoveryRefusal(
    `No store that has reported can take part: ${seen.join(', ')}. ${advice}. Then run this command again.`,
  );
}

const isWhole = ({ request }: CoordinatorView) => request?.partitions === undefined;

/**
 * Narrows a revival to the partitions of which a store has a later log. In the others, an old
 * replica is the best one.
 */
function continuedIn(stores: readonly StoreReport[], revival: PartitionRevival): PartitionRevival {
  const later = stores.flatMap(({ copies }) =>
    copies.filter(({ lastEpoch }) => lastEpoch >= revival.leaderEpoch),
  );
  return {
    ...revival,
    logs: revival.logs.filter((log) => later.some(({ partition }) => partition === log.partition)),
  };
}

const oldIn = ({ storageId, copies }: StoreReport, revivals: readonly PartitionRevival[]) =>
  staleReplicasOf({ storageId, logs: copies }, revivals);

/** The names of all nodes that hold a replica, or are about to. */
export function nodesIn(records: ReadonlyMap<number, VersionedRecord>): string[] {
  return [...records.values()].flatMap(({ record: { replicas, inSync } }) => [
    ...replicas,
    ...inSync.map(({ node }) => node),
  ]);
}

function reportsOfCluster(view: CoordinatorView, reports: readonly StoreReport[]): StoreReport[] {
  const members = reports.filter(({ note }) => note.place !== undefined);
  const ids = new Set(
    view.cluster ? [view.cluster.id] : members.flatMap(({ cluster }) => cluster?.id ?? []),
  );
  if (ids.size > 1) {
    const nodes = members.map(({ node, cluster }) => `${node} of ${cluster?.id}`).join(', ');
    throw new RecoveryRefusal(
      `Nodes of several clusters wait here: ${nodes}. Stop those that do not belong here, and run the command again.`,
    );
  }
  return reports.filter(({ cluster }) => cluster !== undefined && ids.has(cluster.id));
}

/**
 * The timeline with the most recoveries. Among equals, the coordinator's comes first, then the one
 * with most stores. A recovery of the whole cluster passes over the coordinator's timeline if no
 * store of it has reported.
 */
function newestTimeline(view: CoordinatorView, reports: readonly StoreReport[]): Timeline {
  const ofMembers = reports
    .filter(({ note }) => note.place !== undefined)
    .map(({ note }) => note.history);
  const isCurrent = ({ id }: Timeline) =>
    Number(view.cluster !== undefined && id === view.history.id);
  const stores = ({ id }: Timeline) => ofMembers.filter((timeline) => timeline.id === id).length;
  const isLeft = isWhole(view) && !reports.some((store) => takesPart(store, view.history));
  const sorted = [
    ...(view.cluster === undefined || isLeft ? [] : [view.history]),
    ...ofMembers,
  ].sort(
    (a, b) =>
      b.recoveries - a.recoveries ||
      isCurrent(b) - isCurrent(a) ||
      stores(b) - stores(a) ||
      b.revivals.length - a.revivals.length,
  );
  return sorted[0] ?? view.history;
}

function whyMissing(
  name: string,
  reports: readonly StoreReport[],
  stores: readonly StoreReport[],
  view: CoordinatorView,
): MissingNode['why'] | undefined {
  const report = reports.find(({ node }) => node === name);
  if (report === undefined) {
    return 'did not answer';
  }
  if (!stores.some(({ node }) => node === name)) {
    return report.copies.length === 0 ? 'is empty' : 'belongs to another history';
  }
  const { storageId, note } = report;
  const known = view.stores.get(name);
  const registered = known?.storageId === storageId ? known : undefined;
  const boots = [
    registered?.bootSequence ?? 0,
    ...stores.map((other) => other.note.boots[storageId] ?? 0),
  ];
  const isOlderCopy = note.storageId !== '' && Math.max(...boots) > note.bootSequence;
  return isRestored(report) || isOlderCopy || registered?.isPoisoned
    ? 'was restored, or has failed'
    : undefined;
}
