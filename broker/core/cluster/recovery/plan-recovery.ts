import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import { targetNodesOf } from '../controller/wanted-replicas.ts';
import {
  isMember,
  type PartitionRecord,
  type VersionedRecord,
} from '../replica/partition-record.ts';
import {
  type CatalogExtension,
  type ClusterRecord,
  recoveryEpochAbove,
  type Timeline,
} from './cluster-timeline.ts';
import {
  type MissingNode,
  type OperatorFacts,
  RecoveryRefusal,
  type StoreSurvey,
  surveyStores,
} from './combine-store-reports.ts';
import { isRestored } from './member-metadata.ts';
import { commonEnd, hasAllCommitted, rankReplicas } from './rank-replicas.ts';
import { type CoordinatorView, isLost, type RecoveryRequest } from './store-admission.ts';
import type { ReplicaReport, ReportedDefinition, StoreReport } from './store-report-types.ts';

/** The decision for one partition. */
export interface PartitionPlan {
  readonly partition: number;
  /** The node whose replica wins. */
  readonly node: string;
  /** Whether no intact replica is left, so that the partition starts empty. */
  readonly isEmpty: boolean;
  /** The reason why confirmed messages may be lost. Undefined if the partition is safe. */
  readonly risk: string | undefined;
  /** The queues, topics, subscriptions, schedules and MQTT sessions in the partition. */
  readonly definitions: readonly ReportedDefinition[];
}

/** The write to the coordinator that carries out a plan. */
export interface RecoveryChange {
  readonly request: RecoveryRequest;
  readonly cluster: ClusterRecord;
  readonly history: Timeline;
  /** The new records, each with the version that it replaces. */
  readonly records: ReadonlyMap<number, VersionedRecord>;
  /**
   * The nodes that the cluster goes on expecting, also if no new record names them. Those that have
   * responded are among them, or the first to register would take itself for the whole cluster, and
   * trust its own clock.
   */
  readonly expected: readonly string[];
}

export interface RecoveryPlan {
  /** The nodes whose stores take part. */
  readonly answered: readonly string[];
  readonly missing: readonly MissingNode[];
  readonly partitions: readonly PartitionPlan[];
  /**
   * The definitions that are newer than the winning catalog. They are deleted with their messages.
   */
  readonly lacking: readonly ReportedDefinition[];
  readonly change: RecoveryChange;
}

type HeldReplica = ReplicaReport & { readonly store: StoreReport };

interface Choice {
  readonly partition: number;
  readonly storedReplicas: readonly HeldReplica[];
  /** Undefined if the partition starts empty. */
  readonly winner: HeldReplica | undefined;
  /** The stores of the new replicas, the winner's first. */
  readonly replicas: readonly StoreReport[];
}

/** The partitions that have no registered in-sync replica, and so cannot get a leader. */
export function lostPartitions(view: CoordinatorView): number[] {
  return [...view.records.keys()]
    .filter((partition) => isLost(partition, view))
    .sort((a, b) => a - b);
}

/**
 * Plans a recovery from the stores' reports (docs/internals/replication.md, rules 34 to 39). Throws
 * `RecoveryRefusal`.
 */
export function planRecovery(
  request: RecoveryRequest,
  view: CoordinatorView,
  reports: readonly StoreReport[],
  given: OperatorFacts,
): RecoveryPlan {
  const survey = surveyStores(view, reports, given);
  const { cluster, stores, history: before, missing } = survey;
  const isWhole = request.partitions === undefined;
  const numbers =
    request.partitions ??
    Array.from({ length: cluster.partitions + 1 }, (_, partition) => partition);
  const catalog = choose(catalogPartition, survey, true);
  if (isWhole && !catalog.winner?.content?.definitions) {
    throw new RecoveryRefusal(
      'No node has an intact replica of the catalog. Stop one node, run chasqui storage restore on it, start it, and run this command again.',
    );
  }
  const choices = numbers.map((partition) => choose(partition, survey, isWhole));
  const leaderEpoch = recoveryEpochAbove(highestEpoch(view, survey));
  const { definitions = [], sessions = [] } = catalog.winner?.content ?? {};
  const known = [...definitions, ...sessions];
  const partitions = choices.map((choice) => ({
    partition: choice.partition,
    node: choice.replicas[0]!.node,
    isEmpty: choice.winner === undefined,
    risk: isWhole ? riskOf(choice, survey, view) : 'all its in-sync replicas are lost',
    definitions: known.filter(({ partitions }) => partitions?.includes(choice.partition)),
  }));
  const records = new Map(
    choices.map((choice) => {
      const version = view.records.get(choice.partition)?.version ?? 0;
      return [
        choice.partition,
        { version, record: recordOf(choice, survey, leaderEpoch, request.id) },
      ] as const;
    }),
  );
  const timeline = isWhole
    ? newTimeline(request.id, view, survey, choices, leaderEpoch)
    : {
        ...before,
        revivals: [...before.revivals, revivalOf(request.id, survey, choices, leaderEpoch)],
      };
  const lacking = isWhole ? newerThanCatalog(choices) : [];
  const answered = stores.map(({ node }) => node);
  const unavailable = [
    ...missing.map(({ node }) => node),
    ...stores.flatMap(({ note }) => note.missingNodes ?? []),
  ];
  const change = {
    request,
    cluster,
    history: timeline,
    records,
    expected: [...new Set([...answered, ...unavailable])],
  };
  return { answered, missing, partitions, lacking, change };
}

/**
 * Chooses a partition's winner and replicas. With `mayCut`, a store can be told to empty a damaged
 * replica.
 */
function choose(
  partition: number,
  { stores, records, cluster }: StoreSurvey,
  mayCut: boolean,
): Choice {
  // The rotation spreads the leaders of equal logs over the nodes.
  const rotation = partition % stores.length;
  const rotated = [...stores.slice(rotation), ...stores.slice(0, rotation)];
  const storedReplicas = rotated.flatMap((store) =>
    store.copies
      .filter((replica) => replica.partition === partition && replica.end > 0)
      .map((replica) => ({ ...replica, store })),
  );
  const known = records.get(partition)?.record;
  const ranked = rankReplicas(storedReplicas, known?.minInSync ?? cluster.minInSync);
  const without = rotated.filter(
    (store) => !storedReplicas.some((replica) => replica.store === store),
  );
  const first = ranked[0]?.store ?? without[0] ?? (mayCut ? rotated[0] : undefined);
  if (first === undefined) {
    throw new RecoveryRefusal(
      `Every replica of partition ${partition} is damaged. Start a further node with an empty store, and run the command again.`,
    );
  }
  const placed = rotated.filter(
    ({ node }) => known !== undefined && targetNodesOf(known).includes(node),
  );
  const replicas = new Set([first, ...placed, ...ranked.map(({ store }) => store), ...rotated]);
  return {
    partition,
    storedReplicas,
    winner: ranked[0],
    replicas: [...replicas].slice(0, cluster.copies),
  };
}

/**
 * The reason why a partition may lose confirmed messages, or undefined
 * (docs/internals/replication.md, rule 36).
 */
function riskOf(
  { partition, storedReplicas, winner }: Choice,
  survey: StoreSurvey,
  view: CoordinatorView,
): string | undefined {
  const { stores, records, cluster, missing } = survey;
  if (winner === undefined && storedReplicas.length > 0) {
    return 'every replica is damaged and will be deleted, so keep a copy of the stores';
  }
  if (survey.goesBack) {
    return 'these stores are from before the last recovery, and lack all later messages';
  }
  const isDamaged = (store: StoreReport) =>
    storedReplicas.some((replica) => replica.store === store && replica.content === undefined);
  const unsound = stores.filter(
    (store) => isDamaged(store) || store.note.doubtful.includes(partition),
  );
  const absent = [...missing, ...unsound].map(({ node }) => node);
  const lostMembers = (record: PartitionRecord | undefined) =>
    (record?.inSync ?? [])
      .filter((member) => absent.includes(member.node) || !isMember(stores, member))
      .map(({ node }) => node);
  const newest = records.get(partition)?.record;
  const lost = [...new Set([...absent, ...lostMembers(newest)])];
  if (
    lost.length >= (newest ? Math.min(newest.minInSync, newest.inSync.length) : cluster.minInSync)
  ) {
    return lossOn(lost, missing);
  }
  // Nodes that could not tell that the coordinator's records are outdated may have confirmed
  // messages under them.
  const current = view.records.get(partition)?.record;
  if (current !== undefined && lostMembers(current).length >= current.minInSync) {
    return lossOn(lostMembers(current), missing);
  }
  const isComplete = winner === undefined || hasAllCommitted(winner, storedReplicas);
  return isComplete
    ? undefined
    : 'no intact replica has all messages that the others have confirmed';
}

/**
 * Describes the loss of these nodes' replicas. Only a node whose store takes no part may still have
 * the messages.
 */
function lossOn(nodes: readonly string[], missing: readonly MissingNode[]): string {
  const isUnavailable = ({ why }: MissingNode) =>
    why === 'did not answer' || why === 'belongs to another history';
  const unavailable = missing
    .filter((one) => isUnavailable(one) && nodes.includes(one.node))
    .map(({ node }) => node);
  if (unavailable.length > 0) {
    return `confirmed messages may be only on ${unavailable.join(', ')}`;
  }
  return `${nodes.toSorted().join(', ')} may no longer have the newest confirmed messages`;
}

function highestEpoch(view: CoordinatorView, { stores, records }: StoreSurvey): number {
  const ofRecords = [...view.records.values(), ...records.values()].map(
    ({ record }) => record.leaderEpoch,
  );
  const ofLogs = stores.flatMap(({ copies }) => copies.map(({ currentEpoch }) => currentEpoch));
  return [...ofRecords, ...ofLogs].reduce((highest, epoch) => Math.max(highest, epoch), 0);
}

/**
 * Only the winner starts in sync, so nothing is confirmed until enough replicas have caught up with
 * it.
 */
function recordOf(
  { partition, replicas }: Choice,
  { cluster, records }: StoreSurvey,
  leaderEpoch: number,
  id: string,
) {
  // A partition that has never had enough replicas keeps its lower minimum (rules 19 and 47).
  const known = records.get(partition)?.record;
  const { node, storageId } = replicas[0]!;
  const record: PartitionRecord = {
    leader: undefined,
    leaderIncarnation: undefined,
    leaderEpoch,
    inSync: [{ node, storageId }],
    replicas: replicas.map(({ node }) => node),
    target: undefined,
    minInSync: known?.minInSync ?? cluster.minInSync,
    minInSyncWanted: known?.minInSyncWanted ?? cluster.minInSync,
    nonce: `recovery ${id}`,
  };
  return record;
}

function newTimeline(
  id: string,
  view: CoordinatorView,
  survey: StoreSurvey,
  choices: readonly Choice[],
  leaderEpoch: number,
): Timeline {
  const stores = survey.stores.flatMap((store) => {
    const cuts = choices.flatMap(({ partition, storedReplicas, winner }) => {
      const own = storedReplicas.find((replica) => replica.store === store);
      const end = own?.content === undefined || winner === undefined ? 0 : commonEnd(own, winner);
      return own === undefined || end === own.end ? [] : [[partition, end]];
    });
    const catalog =
      choices[0]!.winner!.store === store ? extensionOf(choices, leaderEpoch) : undefined;
    const { token } = store.note;
    return token === undefined ? [] : [{ token, cuts, catalog }];
  });
  const recoveries = Math.max(survey.history.recoveries, view.history.recoveries) + 1;
  return { id, recoveries, stores, revivals: survey.unfinished };
}

function revivalOf(
  id: string,
  { stores }: StoreSurvey,
  choices: readonly Choice[],
  leaderEpoch: number,
) {
  const logs = choices.map(({ partition, winner }) => {
    return { partition, lastEpoch: winner?.lastEpoch ?? 0, end: winner?.end ?? 0 };
  });
  return { id, leaderEpoch, stores: stores.map(({ storageId }) => storageId), logs };
}

/**
 * The changes to a catalog that is older than a partition. `choices` has every partition, the
 * catalog first.
 */
function extensionOf(
  choices: readonly Choice[],
  leaderEpoch: number,
): CatalogExtension | undefined {
  const catalog = choices[0]!.winner!;
  const contents = choices.map(({ winner }) => winner?.content);
  const seen = Math.max(...contents.map((content) => content?.catalogSeen ?? 0));
  const lacking = new Set(newerThanCatalog(choices).map(({ id }) => id));
  if (seen < catalog.end && lacking.size === 0) {
    return undefined;
  }
  const ids = contents.map((content) => new Set(content?.definitions.map(({ id }) => id)));
  const hasDeleted = (partition: number, id: number) =>
    (contents[partition]?.catalogApplied ?? 0) >= catalog.end && !ids[partition]!.has(id);
  const deleted = catalog.content!.definitions.filter(
    ({ id, partitions = [] }) =>
      lacking.has(id) || partitions.some((partition) => hasDeleted(partition, id)),
  );
  // The newest go first, because the catalog keeps a topic as long as it has subscriptions.
  const removals = deleted.map(({ kind, id }) => ({ kind, id })).sort((a, b) => b.id - a.id);
  return { end: Math.max(seen + 2, catalog.end + 1), leaderEpoch, removals };
}

/**
 * The definitions in the partitions that the winning catalog lacks, because it ends earlier or
 * differs at their ids.
 */
function newerThanCatalog([first, ...data]: readonly Choice[]): ReportedDefinition[] {
  const catalog = first!.winner!;
  const known = new Map(catalog.content!.definitions.map((one) => [one.id, one]));
  // A backup's uncommitted entries may have been replaced later. Then an id below its end can be
  // new too.
  const certainEnd =
    catalog.store.note.storageId === '' || isRestored(catalog.store)
      ? catalog.committed
      : catalog.end;
  const isLacking = ({ id, kind, name }: ReportedDefinition) =>
    known.has(id) ? known.get(id)!.kind !== kind || known.get(id)!.name !== name : id >= certainEnd;
  const all = data.flatMap(({ winner }) => winner?.content?.definitions ?? []);
  return [...new Map(all.filter(isLacking).map((one) => [one.id, one])).values()];
}
