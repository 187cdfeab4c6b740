// How an incident is examined once, and kept.
//
// The problem. The evidence of an incident is short-lived. Earlier run times are in a leader's
// memory, and the messages of before leave the history. Leaders often move during a flood, and
// people look in the morning. And while the trouble lasts, every open screen asks a busy node for
// the same comparison.
//
// The simple solution stores the evidence: readings, samples and attempts. That would write all the
// time for healthy queues, and keep payloads beyond their history. A cache of the last result fails
// too: it needs somebody to ask in time, and a later inspection that knows less would replace it.
//
// So the node that leads a group's first partition inspects it by itself, and stores only the
// conclusion:
//
//     every 5 s      survey:  suspects → verdicts → open trouble ─┬→ metrics
//                                                                 └→ begin, cause, end ─┐
//     10 s, 20 s, …  inspect: today's comparison → merge with the record ───────────────┴→ log
//
// 1. A survey (`survey-groups.ts`) follows each group's live verdict, and keeps its trouble in
//    memory. Alerts rest on that, so a survey waits for no write and no inspection. The records
//    follow when they can be written. That step also drops old records, and erases findings.
// 2. An inspection compares the messages of one incident. It keeps each culprit that it cannot see
//    any more (`merge-stored-findings.ts`).
// 3. The records are part of the partition's state (`incident-records.ts`), so replicas and
//    checkpoints have them. A new leader continues each lasting incident, and
//    `stored-baseline-stats.ts` gives it the stats that it never saw. `add-findings-to-verdict.ts`
//    responds from the records.
//
// No write is repeated. After a refusal or an error, the next survey or inspection finds the same
// difference between the group and its record.

import { limits } from '../../../proto/limits.ts';
import type { FailureCause } from '../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { failuresQuietMs } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import { changesIn } from '../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { metricOf } from '../../core/diagnosis/incidents/incident-lifecycle.ts';
import {
  cleanupChangesOf,
  fitToBudget,
  incidentChangesFor,
} from '../../core/diagnosis/incidents/incident-storage-rules.ts';
import {
  type IncidentKey,
  type Inspection,
  InspectionSchedule,
} from '../../core/diagnosis/incidents/inspection-schedule.ts';
import {
  encodeFindings,
  encodeStats,
  findingsIn,
  mergeFindings,
} from '../../core/diagnosis/incidents/merge-stored-findings.ts';
import {
  changeOf,
  type IncidentChange,
  isSameIncident,
  openIncident,
  type StoredIncident,
} from '../../core/groups/incident-records.ts';
import type { ErrorCount } from '../../runtime/diagnosis/error-count-types.ts';
import { TroubleTracker } from '../../runtime/diagnosis/trouble-tracker.ts';
import type { QueueRunner } from '../../runtime/partition/partition-runner.ts';
import { CpuMeter } from '../../runtime/queries/cpu-meter.ts';
import type { QueueStats } from '../../runtime/stats/queue-stats.ts';
import type { CatalogService } from '../catalog-service.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';
import { askGroups, reasonsOf } from '../lists/resource-views.ts';
import { askForErrors, compareWaitsOf, type JudgedGroup } from './add-findings-to-verdict.ts';
import { ExaminerErrorLog } from './examiner-error-log.ts';
import { explainFailures } from './explain-failures.ts';
import { retentionOf } from './list-incidents.ts';
import { examinerActor, ledRunners, runnerOf, surveyGroups } from './survey-groups.ts';
import { unhealthyGroupMetrics } from './unhealthy-group-metrics.ts';

/** A task is given up after this time, so that one slow leader does not stop all others. */
const taskMsMax = 120_000;
/** The most changes of records in one log entry. The others follow after the next survey. */
const changesMax = 2_000;

/** The kinds of tasks. One of each kind may run at a time. */
type Task = 'survey' | 'nodes' | 'records' | 'look';

/** A cause of the broker, as `GET /v1/why` lists it. */
type BrokerCause = {
  readonly kind: string;
  readonly severity: string;
  readonly facts?: Readonly<Record<string, unknown>>;
};

class TaskTimeoutError extends Error {}

/** Finds, examines and records the incidents of the groups whose first partition is led here. */
export class IncidentExaminer {
  readonly failures = new ExaminerErrorLog();
  /** Lists the causes that lie in the broker. It is set only on a node that has metrics. */
  listBrokerCauses: ((actor: Actor) => Promise<{ causes: readonly BrokerCause[] }>) | undefined;
  /** The broker's causes at the last survey. */
  brokerTrouble: readonly { readonly cause: string; readonly node: string }[] = [];
  readonly #catalog: CatalogService;
  readonly #timetable: InspectionSchedule;
  readonly #running = new Map<Task, Promise<void>>();
  /** The last write to each partition. A leader takes one at a time. */
  readonly #writes = new WeakMap<QueueRunner, Promise<unknown>>();
  #completedAt: number;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
    this.#completedAt = catalog.runtime.steadyNow;
    this.#timetable = new InspectionSchedule(this.#completedAt);
  }

  /** The time since the last survey that judged every group, or else since the node's start. */
  get surveyAgeMs(): number {
    return this.#catalog.runtime.steadyNow - this.#completedAt;
  }

  queueTrouble(listed: readonly QueueStats[], caller?: Actor) {
    return unhealthyGroupMetrics(this.#catalog, listed, caller);
  }

  /** Begins the work that is due. */
  tick(): void {
    const { notServing, steadyNow } = this.#catalog.runtime;
    const timetable = this.#timetable;
    if (!notServing && !this.#running.has('survey') && timetable.isSurveyDue(steadyNow)) {
      const charge = (ms: number) => timetable.done('survey', steadyNow, ms);
      this.#start('survey', (survey) => this.#survey(survey), charge);
      this.#start('nodes', () => this.#surveyNodes());
    }

    const inspection =
      this.#mayWrite && !this.#running.has('look') && timetable.dueInspection(steadyNow);
    if (inspection) {
      const charge = (ms: number) => timetable.done(inspection, steadyNow, ms);
      this.#start('look', (survey) => this.#inspect(survey, inspection), charge);
    }
  }

  /** Resolves when no work is due or running. */
  async settled(): Promise<void> {
    this.tick();
    while (this.#running.size > 0) {
      await Promise.all(this.#running.values());
    }
  }

  get #mayWrite(): boolean {
    const { runtime } = this.#catalog;
    return !runtime.notServing && !runtime.isStoreUnavailable;
  }

  /** Starts a task, unless one of its kind runs. `charge` gets the CPU time that it has used. */
  #start(task: Task, work: (survey: LeaderSurvey) => Promise<void>, charge?: (ms: number) => void) {
    if (this.#running.has(task)) {
      return;
    }

    const { runtime } = this.#catalog;
    const timeout = new AbortController();
    const stopTimer = runtime.after(taskMsMax, () => timeout.abort());
    const meter = new CpuMeter(timeout.signal, () => runtime.cpuMs);
    const survey = new LeaderSurvey(this.#catalog, undefined, timeout.signal);

    // The node's tick goes on first.
    const running = Promise.resolve()
      .then(() => survey.timeSlicer.giveWay())
      .then(() => work(survey))
      .catch((error) => this.#failed(task, survey, error))
      .then(() => {
        stopTimer();
        charge?.(meter.ms);
        this.#running.delete(task);
        this.tick();
      });
    this.#running.set(task, running);
  }

  #failed(task: Task, { signal }: LeaderSurvey, error: unknown): void {
    const { steadyNow } = this.#catalog.runtime;
    this.failures.record(task, signal?.aborted ? new TaskTimeoutError() : error, steadyNow);
  }

  async #survey(survey: LeaderSurvey): Promise<void> {
    const onError = (error: unknown) => this.#failed('survey', survey, error);
    const { comparable, isComplete } = await surveyGroups(survey, onError);
    if (isComplete) {
      this.#completedAt = this.#catalog.runtime.steadyNow;
    }
    if (this.#mayWrite) {
      this.#start('records', (writing) => this.#updateRecords(writing, comparable));
    }
  }

  async #surveyNodes(): Promise<void> {
    const { causes = [] } = (await this.listBrokerCauses?.(examinerActor)) ?? {};
    this.brokerTrouble = causes
      .filter(({ severity }) => severity !== 'fine')
      .map(({ kind, facts }) => ({ cause: kind, node: String(facts?.node ?? '') }));
  }

  /** Brings the records up to date with the open trouble, and plans their inspections. */
  async #updateRecords(
    { timeSlicer }: LeaderSurvey,
    comparable: readonly IncidentKey[],
  ): Promise<void> {
    const catalog = this.#catalog;
    const updates = ledRunners(catalog).map(async (runner) => {
      await timeSlicer.giveWay();
      await this.#write(runner, () => tidyingIn(catalog, runner));
      await timeSlicer.giveWay();
      await this.#write(runner, () => changesOf(runner));
    });
    await Promise.all(updates);

    this.#timetable.keep(comparable.filter((trouble) => this.#stored(trouble)));
  }

  /** The open record of a trouble, if this node leads its partition. */
  #stored({ group, kind }: IncidentKey) {
    const record = this.#catalog.state.groupById(group);
    const runner = record && runnerOf(this.#catalog, record);
    const incident = runner && openIncident(incidentsOf(runner, group), kind);
    return record && runner && incident && { record, runner, incident };
  }

  async #inspect(survey: LeaderSurvey, inspection: Inspection): Promise<void> {
    const { ports, runtime } = this.#catalog;
    const stored = this.#stored(inspection);
    if (!stored) {
      return;
    }

    const { record, runner, incident } = stored;
    const taken = { examinedAt: runtime.now, historyMs: runtime.historyLimits.ms };
    const [byId] = await askGroups(ports, [record], false, survey, { symptoms: true });
    const parts = byId.get(record.id) ?? [];
    const judged = { record, parts, reasons: reasonsOf(survey, examinerActor, record, parts) };

    // A group in which nothing moves has nothing new to report, so an idle node stops writing.
    const state = stateOf(judged);
    const isCured = metricOf(inspection.kind, survey.health(record, parts)) === undefined;
    if (survey.missing.size > 0 || state === inspection.state || (isCured && incident.findings)) {
      return;
    }

    survey.waitForSlowLeaders();
    const fresh = incident.isErased ? {} : await compare(survey, judged, incident);
    if (survey.missing.size > 0) {
      return;
    }

    const { merged, hasOld } = mergeFindings(fresh, findingsIn(incident));
    const [changes] = judged.reasons.flatMap(({ facts }) => changesIn(facts) ?? []);
    const found = {
      ...taken,
      ...(hasOld && { examinedAt: incident.examinedAt, historyMs: incident.historyMs }),
      figures: inspection.kind === 'late' ? encodeStats(changes, incident) : '',
      findings: encodeFindings(merged),
    };

    // A survey may have ended the incident during the comparison.
    const isUpToDate = await this.#write(runner, () =>
      incidentsOf(runner, record.id)
        .filter((present) => isSameIncident(present, incident) && isDifferent(found, present))
        .map((present) => ({ ...changeOf(record.id, present), ...found })),
    );
    if (isUpToDate) {
      inspection.state = state;
    }
  }

  /** Calls `decide` after the earlier writes, and stores its changes. False after a refusal. */
  #write(runner: QueueRunner, decide: () => readonly IncidentChange[]): Promise<boolean> {
    const write = async () => {
      const wanted = runner.isServing ? decide() : [];
      if (wanted.length === 0) {
        return true;
      }

      const bytesMax = limits.incidentBytesMax / this.#catalog.ports.all.length;
      const fitting = fitToBudget(runner.log.state.incidents.groups, wanted, bytesMax);
      const changes = fitting.slice(0, changesMax);
      const reply = await runner.request({ type: 'recordIncidents', changes });
      return reply.type === 'done' && reply.count > 0;
    };

    const written = Promise.resolve(this.#writes.get(runner)).then(write, write);
    this.#writes.set(runner, written);
    return written;
  }
}

const incidentsOf = (runner: QueueRunner, group: number): readonly StoredIncident[] =>
  runner.log.state.groups.get(group)?.incidents ?? [];

function tidyingIn(catalog: CatalogService, { log }: QueueRunner): IncidentChange[] {
  const keeping = retentionOf(catalog);
  return [...log.state.incidents.groups].flatMap((group) => cleanupChangesOf(group, keeping));
}

/** The differences between the open trouble of a partition and its records. */
function changesOf(runner: QueueRunner): IncidentChange[] {
  const open = TroubleTracker.of(runner);
  const { groups, incidents } = runner.log.state;
  const troubled = [...open.groups.keys()].flatMap((id) => groups.get(id) ?? []);
  return [...new Set([...incidents.groups, ...troubled])].flatMap((group) =>
    incidentChangesFor(group, open.get(group.id)),
  );
}

async function compare(survey: LeaderSurvey, judged: JudgedGroup, { kind, since }: StoredIncident) {
  if (kind === 'late') {
    const reasons = await compareWaitsOf(survey, judged);
    return { findings: reasons.flatMap(({ findings = [] }) => findings) };
  }

  const reasons = await explainFailures(survey, judged.record, judged.reasons);
  const counted = await askForErrors(survey, judged.record);
  const counts = counted.flatMap(({ errors }) => errors?.counts ?? []);

  // The dead letters of an earlier time do not explain this incident.
  const isOld = ({ id }: FailureCause) => {
    const same = counts.filter((count) => count.id === id);
    const isOver = ({ retrying, lastDeadAt = since }: ErrorCount) =>
      retrying === 0 && lastDeadAt < since - failuresQuietMs;
    return same.length > 0 && same.every(isOver);
  };
  const allCauses = reasons.flatMap(({ causes = [] }) => causes);
  return { causes: allCauses.filter((cause) => !isOld(cause)) };
}

/** A text that changes when messages come, end or fail, or the verdict changes. */
const stateOf = ({ parts, reasons }: JudgedGroup): string =>
  JSON.stringify([
    parts.map(({ counts }) => counts),
    parts.map(({ symptoms }) => symptoms?.tries?.[0]?.recent),
    reasons.map(({ cause }) => cause),
  ]);

function isDifferent(change: Partial<StoredIncident>, incident: StoredIncident): boolean {
  if (change.figures !== incident.figures) {
    return true;
  }
  if (change.findings === '') {
    return false;
  }
  return change.findings !== incident.findings || change.examinedAt !== incident.examinedAt;
}
