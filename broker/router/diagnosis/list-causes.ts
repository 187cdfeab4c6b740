import type {
  AffectedGroup,
  BrokerCauses,
  BrokerCausesQuery,
} from '../../../proto/http/broker-causes.ts';
import { limits } from '../../../proto/limits.ts';
import { causesToBlame, neededNodes } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { mergeErrors } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { instantOf } from '../../../proto/shared/diagnosis/format-text.ts';
import { hasRetries } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import {
  messageCountOf,
  queueRowOf,
  type Reason,
} from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { groupKey } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import {
  type FindingAnnotationsOf,
  incidentSteps,
} from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import { runAllSteps } from '../../../proto/shared/stepwise-work.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { isAllowed, isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { openIncidentsIn } from '../../core/diagnosis/incidents/stored-baseline-stats.ts';
import type { GroupPart } from '../../runtime/queries/partition-query-types.ts';
import { troubledGroupsQuery } from '../../runtime/queries/piggybacked-queries.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';
import { fullQuotasFor } from '../lists/read-statistics.ts';
import { reasonsOf } from '../lists/resource-views.ts';
import type { MqttClientService } from '../mqtt/client-service.ts';
import type { PartitionPort } from '../partition-ports.ts';
import { isReasonOf, type JudgedGroup } from './add-findings-to-verdict.ts';
import { CauseCollector, type CauseSubject, withWorstGroups } from './cause-collector.ts';
import { subjectOfError, subjectOfQuota, subjectOfReason } from './cause-headings.ts';
import { subjectOfClients } from './client-causes.ts';
import { explainFailures, mayCompare } from './explain-failures.ts';
import { GroupAnnotations } from './finding-start-and-culprit.ts';
import { retainedIncidents } from './list-incidents.ts';
import { errorsOfGroup, type GroupEffect } from './merge-error-counts.ts';
import { type NodeCause, nodeCauses } from './node-causes.ts';
import { topicDedupCauses } from './topic-dedup-causes.ts';

/**
 * A working queue or subscription with a few retries. They may all come from one unhealthy worker
 * among many.
 */
interface Suspect extends JudgedGroup {
  readonly failedPerSecond: number;
}

/**
 * Lists the causes of all problems that the actor may see, the worst first. It also responds while
 * nodes are down.
 */
export async function listCauses(
  catalog: CatalogService,
  actor: Actor,
  query: BrokerCausesQuery,
  describeCluster: () => Promise<ClusterView>,
  clients: Pick<MqttClientService, 'causes'>,
  signal?: AbortSignal,
): Promise<BrokerCauses> {
  if (query.nodesOnly) {
    return listNodeCauses(catalog, actor, query, await describeCluster());
  }
  catalog.mustServe();
  const { state } = catalog;
  const survey = new LeaderSurvey(catalog, undefined, signal);
  const records = [...state.queues.values(), ...state.subscriptions.values()].filter(
    isVisibleTo(state, actor),
  );
  const [parts, earlier, ofClients, ofTopics] = await Promise.all([
    gatherParts(survey, records),
    describeCluster(),
    clients.causes(actor),
    topicDedupCauses(survey, actor),
  ]);
  // The leaders may have waited until their store counted as hung.
  const hasHealthProblem = [...parts.values()].some((own) =>
    own.some(({ symptoms }) => symptoms?.sickness),
  );
  const cluster =
    hasHealthProblem && earlier.nodes.every(({ problems }) => !problems)
      ? await describeCluster()
      : earlier;
  const sorter = new ProblemSorter(survey, actor, cluster);
  for (const record of records) {
    sorter.add(record, parts.get(record.id) ?? []);
    await survey.timeSlicer.giveWay();
  }
  await sorter.addSuspects();
  for (const finding of ofClients) {
    sorter.list.add(subjectOfClients(state, actor, finding));
  }
  for (const subject of ofTopics) {
    sorter.list.add(subject);
  }

  const selected = await survey.timeSlicer.finish(
    selectCauses(sorter.list, query, sorter.annotationsOf),
  );
  return {
    ...selected,
    sampled: sorter.sampled,
    missingPartitions: survey.missing.size,
  };
}

/**
 * Lists only what the view of the cluster shows. This needs no catalog, so a cut-off node can
 * respond too.
 */
function listNodeCauses(
  { runtime, ports }: CatalogService,
  actor: Actor,
  query: BrokerCausesQuery,
  cluster: ClusterView,
): BrokerCauses {
  const list = new CauseCollector();
  for (const { subject } of nodeCauses(cluster, runtime.connectivity.brokenLinks, actor.admin)) {
    list.add(subject);
  }

  const selected = runAllSteps(selectCauses(list, query, () => ({ effect: 'none' })));
  return { ...selected, sampled: 0, missingPartitions: ports.all.length };
}

/** The steps that choose the causes or the incidents for a response. */
function* selectCauses(
  list: CauseCollector,
  { cause: wanted, byIncident, limit = limits.causesListed }: BrokerCausesQuery,
  annotationsOf: FindingAnnotationsOf,
) {
  const all = list.sorted();
  if (byIncident && wanted === undefined) {
    const incidents = yield* incidentSteps(all, annotationsOf);
    return { causes: [], incidents: incidents.slice(0, limit), total: incidents.length };
  }

  const listed = wanted === undefined ? all.slice(0, limit) : all.filter(({ id }) => id === wanted);
  const affectedMax = wanted === undefined ? limits.affectedListed : Number.POSITIVE_INFINITY;
  return { causes: listed.map((cause) => withWorstGroups(cause, affectedMax)), total: all.length };
}

/**
 * Gathers the reports of the leaders, by id. A calm group has none. A subscription with retries
 * also gets the reports of its calm partitions, because their attempts belong to its share.
 */
async function gatherParts(survey: LeaderSurvey, records: readonly GroupRecord[]) {
  const { ports } = survey.catalog;
  const parts = await askLeaders(survey, records);

  const partial = records.filter((record) => {
    const own = parts.get(record.id);
    const isPartial = own !== undefined && own.length < ports.ofRecord(record).length;
    return isPartial && !survey.missingOf(record) && hasRetries(survey.health(record, own));
  });
  if (partial.length === 0) {
    return parts;
  }
  return new Map([...parts, ...(await askLeaders(survey, partial, { withCalm: true }))]);
}

/** Asks each partition about its queues and subscriptions. Returns the responses by id. */
async function askLeaders(
  survey: LeaderSurvey,
  records: readonly GroupRecord[],
  wanted: { readonly withCalm?: true } = {},
): Promise<Map<number, GroupPart[]>> {
  const { ports } = survey.catalog;
  const ids = new Map<PartitionPort, number[]>(ports.all.map((port) => [port, []]));
  for (const record of records) {
    for (const port of ports.ofRecord(record)) {
      ids.get(port)!.push(record.id);
    }
  }
  const responses: Promise<readonly GroupPart[] | undefined>[] = [];
  for (const [port, own] of ids) {
    const response = survey.ask(port, { ...troubledGroupsQuery(own), ...wanted });
    // A rejection is handled below, after the other partitions were asked.
    response.catch(() => {});
    responses.push(response);
    await survey.timeSlicer.giveWay();
  }
  const parts = (await Promise.all(responses)).flatMap((response) => response ?? []);
  return Map.groupBy(parts, ({ id }) => id);
}

/** Sorts the problems of queues and subscriptions under their causes. */
class ProblemSorter {
  readonly list = new CauseCollector();
  /** The number of queues and subscriptions whose errors were sampled. */
  sampled = 0;
  readonly #survey: LeaderSurvey;
  readonly #actor: Actor;
  readonly #cluster: ClusterView;
  readonly #nodeCauses: readonly NodeCause[];
  readonly #suspects: Suspect[] = [];
  readonly #judged = new Map<string, JudgedGroup & { annotations?: GroupAnnotations }>();

  constructor(survey: LeaderSurvey, actor: Actor, cluster: ClusterView) {
    const { catalog } = survey;
    this.#survey = survey;
    this.#actor = actor;
    this.#cluster = cluster;
    this.#nodeCauses = nodeCauses(cluster, catalog.runtime.connectivity.brokenLinks, actor.admin);
    for (const cause of this.#nodeCauses) {
      this.list.add(cause.subject);
    }
    for (const { user } of fullQuotasFor(catalog, actor)) {
      this.list.add(subjectOfQuota(user));
    }
  }

  add(record: GroupRecord, parts: readonly GroupPart[]): void {
    const survey = this.#survey;
    const { fullQuotaTracker } = survey.catalog;
    const isLeaderless = survey.missingOf(record) !== undefined;
    if (parts.length === 0 && !isLeaderless && fullQuotaTracker.users.size === 0) {
      return;
    }
    const all = reasonsOf(survey, this.#actor, record, parts);
    // The other findings would rest on incomplete counts.
    const reasons = all.filter(({ cause }) =>
      isLeaderless ? cause === 'no_leader' : cause !== 'keeping_up',
    );
    const isFailing = reasons.some(({ cause }) => cause === 'failing');
    // The workers that call an unhealthy node fail more often than the others, through no fault of
    // their own.
    const isDelayed = reasons.some(({ cause }) => cause === 'sick_node');
    const isSuspect =
      !isLeaderless &&
      !isFailing &&
      !isDelayed &&
      !record.options.allowFailuresPercent &&
      hasRetries(survey.health(record, parts));
    if (isSuspect && mayCompare(survey.catalog.state, this.#actor, record)) {
      const tries = parts.flatMap(({ symptoms }) => symptoms?.tries ?? []);
      this.#suspects.push({
        record,
        parts,
        reasons,
        failedPerSecond: sumOf(tries, (one) => one.failed),
      });
    } else {
      this.#addReasons(record, isLeaderless ? [] : parts, reasons);
    }
  }

  /**
   * Adds the groups that `add` has put aside. Those with the most failures are first searched for
   * an unhealthy worker.
   */
  async addSuspects(): Promise<void> {
    const suspects = this.#suspects.sort((a, b) => b.failedPerSecond - a.failedPerSecond);
    const searched = suspects.slice(0, limits.suspectsSearched);
    const found = await Promise.all(
      searched.map(({ record }) => explainFailures(this.#survey, record, [])),
    );
    for (const [index, { record, parts, reasons }] of suspects.entries()) {
      this.#addReasons(record, parts, [...(found[index] ?? []), ...reasons]);
      await this.#survey.timeSlicer.giveWay();
    }
  }

  /** Describes a listed finding for its incident. */
  readonly annotationsOf: FindingAnnotationsOf = (group, cause) => {
    const judged = this.#judged.get(groupKey(group))!;
    judged.annotations ??= new GroupAnnotations(this.#survey, this.#actor, judged);
    return judged.annotations.of(group, cause);
  };

  #addReasons(record: GroupRecord, parts: readonly GroupPart[], reasons: readonly Reason[]): void {
    this.#judged.set(groupKey(record), { record, parts, reasons });

    const byError = this.#addErrors(record, parts, reasons);
    const isRefusing = reasons.some(({ cause }) => cause === 'not_enough_copies');
    const lacksConsumers = reasons.some(({ cause }) => cause === 'no_consumers');
    for (const reason of reasons) {
      // Dead letters stay listed, because `cause redrive` finds them here.
      if (reason.severity === 'fine' && reason.cause !== 'dead_letters') {
        continue;
      }
      // A queue is late because it has no consumers. That is one cause, not two.
      if (reason.cause === 'falling_behind' && lacksConsumers) {
        continue;
      }
      // An unhealthy node delays most queues. Only those that fall behind are listed under it, and
      // each of them once.
      if (reason.cause === 'sick_node' && (reason.facts.ready === undefined || isRefusing)) {
        continue;
      }
      const isOfErrors = reason.cause === 'failing' || reason.cause === 'dead_letters';
      if (!byError || !isOfErrors) {
        this.#addReason(record, parts, reason);
      }
    }
  }

  /**
   * Lists a group under each of its errors. Returns false if there is none that the actor may
   * learn.
   */
  #addErrors(
    record: GroupRecord,
    parts: readonly GroupPart[],
    reasons: readonly Reason[],
  ): boolean {
    const errors = errorsOfGroup(parts, reasons, this.#survey.catalog.runtime.now);
    if (
      errors.length === 0 ||
      !isAllowed(this.#survey.catalog.state, this.#actor, 'browse', record)
    ) {
      return false;
    }
    if (errors.some(({ effect }) => effect.estimated)) {
      this.sampled += 1;
    }
    for (const { id, error, effect } of errors) {
      const subject = subjectOfError(id, error);
      const known = this.list.subject(subject.id)?.title ?? subject.title;
      const title = known === subject.title ? known : mergeErrors(known, subject.title);
      this.list.add({ ...subject, title }, this.#affected(record, parts, effect));
    }
    return true;
  }

  #addReason(record: GroupRecord, parts: readonly GroupPart[], reason: Reason): void {
    const { cause: problem, sentence } = reason;
    const messages = messageCountOf(reason);
    const affected = this.#affected(record, parts, {
      problem,
      sentence,
      severity: reason.severity,
    });
    // Failed messages that are ready again are in no count.
    if (typeof messages === 'number' && (messages > 0 || problem !== 'failing')) {
      affected.messages = messages;
    }
    const blamed = this.#blamed(record, reason);
    for (const subject of blamed.length > 0 ? blamed : [subjectOfReason(reason)]) {
      this.list.add(subject, affected);
    }
  }

  /** The nodes, links and disks from which a finding follows. */
  #blamed(record: GroupRecord, { cause, facts }: Reason): CauseSubject[] {
    const lack = queueRowOf(cause)!.lacks?.(facts);
    if (lack === undefined) {
      return [];
    }
    if (lack === 'speed') {
      const subjects = this.#nodeCauses.map(({ subject }) => subject);
      return subjects.filter(
        (subject) => subject.kind === facts.problem && subject.facts.node === facts.node,
      );
    }
    const lacksDisk = lack === 'disk';
    const ports = this.#survey.catalog.ports.ofRecord(record);
    const partitions = lacksDisk
      ? ports.map(({ partition }) => partition)
      : [Number(facts.partition)];
    const cluster = { bridged: [], ...this.#cluster };
    const nodes = partitions
      .flatMap((partition) => cluster.partitions[partition] ?? [])
      .flatMap((partition) => neededNodes(partition, cluster));
    const blamed = causesToBlame(this.#nodeCauses, nodes, lacksDisk, cluster);
    return blamed.map(({ subject }) => subject);
  }

  #affected(record: GroupRecord, parts: readonly GroupPart[], effect: GroupEffect): AffectedGroup {
    const { kind, name, owner, options } = record;
    const mayChange = may(this.#actor, 'redrive', { name, owner, options });
    const age = this.#ageOfFindings(record, parts, effect.problem);
    return { kind, name, ...effect, ...age, paused: options.paused, mayChange };
  }

  /**
   * The time of the recorded inspection of a group's problem, if the actor may see its findings.
   */
  #ageOfFindings(record: GroupRecord, parts: readonly GroupPart[], cause: string) {
    const { catalog } = this.#survey;
    const incident = retainedIncidents(catalog, openIncidentsIn(parts)).find(
      (one) => one.findings && isReasonOf(one, { cause, facts: {} }),
    );
    const isShown = incident && mayCompare(catalog.state, this.#actor, record);
    return isShown ? { examinedAt: instantOf(incident.examinedAt) } : undefined;
  }
}
