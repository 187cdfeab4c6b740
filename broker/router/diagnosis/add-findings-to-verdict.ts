// Adds the findings of a comparison to a verdict. They come from a fresh inspection, or from the
// record of the incident. The counts are always live.
import {
  type FailureCause,
  listedCausesMax,
} from '../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import {
  failureCauses,
  isWaitReason,
  withoutComparison,
  withWaitFindings,
} from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import type { WaitFinding } from '../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { errorPhrase, instantOf, msOf } from '../../../proto/shared/diagnosis/format-text.ts';
import { type Reason, withComparedCount } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import {
  withDeadLetterTarget,
  withWorkerEvidence,
} from '../../core/diagnosis/failures/add-evidence-to-causes.ts';
import { causeText } from '../../core/diagnosis/finding-text.ts';
import {
  findingsIn,
  knowsLessOfCause,
  knowsLessOfWait,
} from '../../core/diagnosis/incidents/merge-stored-findings.ts';
import {
  rewordStoredCulprits,
  rewordStoredFinding,
} from '../../core/diagnosis/incidents/reword-stored-findings.ts';
import { storedBaselineStats } from '../../core/diagnosis/incidents/stored-baseline-stats.ts';
import { isOpen, openIncident, type StoredIncident } from '../../core/groups/incident-records.ts';
import type { GroupPart } from '../../runtime/queries/partition-query-types.ts';
import { troubledGroupsQuery } from '../../runtime/queries/piggybacked-queries.ts';
import type { LeaderSurvey } from '../lists/leader-survey.ts';
import { askForAttempts, explainFailures } from './explain-failures.ts';
import { explainWaits } from './explain-waits.ts';
import { errorsOfGroup } from './merge-error-counts.ts';

/** A queue or subscription with the reports of its leaders, and the verdict on them. */
export interface JudgedGroup {
  readonly record: GroupRecord;
  readonly parts: readonly GroupPart[];
  readonly reasons: readonly Reason[];
}

const isFailure = ({ cause }: Pick<Reason, 'cause'>) => failureCauses.includes(cause);
const stateOf = ({ cause }: Reason) => (cause === 'failing' ? 'retrying' : 'dead');

/** Whether a reason can carry the findings of an incident. */
export const isReasonOf = (
  { kind }: Pick<StoredIncident, 'kind'>,
  reason: Pick<Reason, 'cause' | 'facts'>,
) => (kind === 'late' ? isWaitReason(reason) : isFailure(reason));

/**
 * Compares afresh, and falls back on the records where that knows less. With `prefersRecord`, it
 * reads no sample for a lasting incident that has findings. `incidents` has the newest first.
 */
export async function explainGroup(
  survey: LeaderSurvey,
  judged: JudgedGroup,
  incidents: readonly StoredIncident[],
  prefersRecord = false,
): Promise<readonly Reason[]> {
  const { record, parts } = judged;
  const usesRecord = (kind: StoredIncident['kind']) =>
    prefersRecord && Boolean(openIncident(incidents, kind)?.findings);
  let { reasons } = judged;
  survey.waitForSlowLeaders();

  if (!usesRecord('failing')) {
    reasons = await explainFailures(survey, record, reasons);
  }
  const failure = incidents.find(({ kind }) => kind === 'failing');
  if (failure?.findings) {
    reasons = await withRecordedCauses(survey, { ...judged, reasons }, failure);
  }
  const stats = { ...survey.health(record, parts), ageMs: undefined };
  reasons = reasons.map((reason) => withComparedCount(reason, stats));

  const late = openIncident(incidents, 'late');
  if (!usesRecord('late') || predatesRule(late!, reasons)) {
    reasons = await compareWaitsOf(survey, { ...judged, reasons });
  }
  reasons = withRecordedFindings(reasons, late, stats.counts.leased ?? 0);

  return survey.missing.size === 0
    ? reasons
    : reasons.map((reason) => withoutComparison(reason, 'incomplete'));
}

/**
 * Whether a record's findings are older than the rule of postponement. If the group is still late,
 * the rule may have uncovered another culprit.
 */
function predatesRule({ examinedAt }: StoredIncident, reasons: readonly Reason[]): boolean {
  const ruleSince = reasons.find(({ cause }) => cause === 'postponed')?.since;
  return Boolean(ruleSince) && examinedAt <= msOf(ruleSince!);
}

/**
 * Compares the waiting and running messages. A leader that has not seen the run time rise knows no
 * quick job of before. It would accuse the jobs that were always slow.
 */
export async function compareWaitsOf(
  survey: LeaderSurvey,
  { record, parts, reasons }: JudgedGroup,
): Promise<readonly Reason[]> {
  const compared = await explainWaits(survey, record, reasons);
  if (storedBaselineStats(parts)?.runTimeRoseAt === undefined) {
    return compared;
  }

  const needsPast = ({ kind, state, workers }: WaitFinding) =>
    state === 'leased' && !workers && ['slow', 'worker', 'alike'].includes(kind);
  return compared.map(({ findings: all = [], ...reason }) => {
    const findings = all.filter((finding) => !needsPast(finding));
    return findings.length > 0 ? { ...reason, findings } : reason;
  });
}

function withRecordedFindings(
  reasons: readonly Reason[],
  incident: StoredIncident | undefined,
  leased: number,
): readonly Reason[] {
  const { findings = [] } = findingsIn(incident) ?? {};
  const wait = reasons.find(isWaitReason);
  if (wait === undefined || findings.length === 0) {
    return reasons;
  }

  // Stuck workers need no comparison, so an inspection that has found them may still know less.
  const { stuck = [], compared = [] } = Object.groupBy(wait.findings ?? [], ({ workers }) =>
    workers ? 'stuck' : 'compared',
  );
  const recorded = findings.filter(({ workers }) => !workers || stuck.length === 0);
  if (wait.findings && !knowsLessOfWait(compared, recorded)) {
    return reasons;
  }
  const earlier = recorded.map((finding) => rewordStoredFinding(finding, leased));
  const known = withWaitFindings(wait, [...earlier, ...stuck]);
  if (known === wait) {
    return reasons;
  }

  const examinedAt = instantOf(incident!.examinedAt);
  return reasons.map((reason) => (reason === wait ? { ...known, examinedAt } : reason));
}

/**
 * Whether a record of failures explains a reason. The dead letters of an incident stay after its
 * end, but their successes leave the history.
 */
export const coversFailure = (incident: StoredIncident, reason: Reason): boolean =>
  isOpen(incident)
    ? isFailure(reason)
    : reason.cause === 'dead_letters' && msOf(reason.since ?? '') <= incident.until;

async function withRecordedCauses(
  survey: LeaderSurvey,
  judged: JudgedGroup,
  incident: StoredIncident,
): Promise<readonly Reason[]> {
  const isCovered = (reason: Reason) => coversFailure(incident, reason);
  const needsCounts = judged.reasons.some((reason) => isCovered(reason) && !reason.causes);
  const counted = needsCounts ? await countErrors(survey, judged) : undefined;

  const recorded = new Map(findingsIn(incident)!.causes!.map((cause) => [cause.id, cause]));
  const examinedAt = instantOf(incident.examinedAt);

  // A record proves nothing about a retry at this moment, so the recent attempts must show that.
  const attempts = counted && (await askForAttempts(survey, judged.record));
  const withRecovery = (cause: FailureCause, reason: Reason): FailureCause => {
    if (!attempts || !recorded.has(cause.id)) {
      return cause;
    }
    const present = withWorkerEvidence(
      cause,
      stateOf(reason),
      attempts.unhealthy,
      attempts.workers,
    );
    const isWorkerForgotten = cause.workers.length > 0 && present.workers === cause.workers;
    return isWorkerForgotten ? cause : present;
  };

  return judged.reasons.map((reason) => {
    const present = isCovered(reason) ? (reason.causes ?? counted?.(reason)) : undefined;
    if (present === undefined) {
      return reason;
    }
    const causes = present.map((cause) =>
      withRecovery(recalled(cause, recorded.get(cause.id), incident), reason),
    );
    const isFresh = reason.causes?.every((cause, index) => cause === causes[index]);
    return isFresh ? reason : { ...reason, causes, examinedAt };
  });
}

/** Gives a cause the culprits of its record. Those prove nothing about a retry at this moment. */
function recalled(
  cause: FailureCause,
  recorded: FailureCause | undefined,
  incident: StoredIncident,
): FailureCause {
  if (recorded === undefined || !knowsLessOfCause(cause, recorded)) {
    return cause;
  }
  const { note: _note, ...counts } = cause;
  const culprits = rewordStoredCulprits(recorded, cause.count);
  const workers = culprits.workers.map((worker) => ({
    ...worker,
    isFailing: worker.isFailing && isOpen(incident),
  }));
  return { ...counts, ...culprits, workers };
}

/** Fetches the errors that the leaders count for the list of causes. That reads no payloads. */
export async function askForErrors(
  survey: LeaderSurvey,
  record: GroupRecord,
): Promise<GroupPart[]> {
  const ports = survey.catalog.ports.ofRecord(record);
  const asked = ports.map((port) => survey.ask(port, troubledGroupsQuery([record.id])));
  return (await Promise.all(asked)).flatMap((response) => response ?? []);
}

/** Returns a function that gives a reason's causes with live counts, but without a comparison. */
async function countErrors(survey: LeaderSurvey, { record, reasons }: JudgedGroup) {
  const { runtime } = survey.catalog;
  const parts = await askForErrors(survey, record);
  if (survey.missing.size > 0) {
    return undefined;
  }
  const errors = errorsOfGroup(parts, reasons, runtime.now);

  return (reason: Reason): FailureCause[] => {
    const state = stateOf(reason);
    const causes = errors.flatMap(({ id, error, effect }) => {
      const { retrying = 0, messages = 0, estimated: isEstimate = false } = effect;
      const count = state === 'retrying' ? retrying : messages - retrying;
      // Failed messages that are ready again are in no count.
      const isListed = count > 0 || (state === 'retrying' && messages === 0);
      const sentence =
        count > 0
          ? causeText({ state, error, count, isEstimate })
          : `Failing: ${errorPhrase(error)}.`;
      return id && isListed ? [{ ...uncompared, id, error, count, isEstimate, sentence }] : [];
    });
    const commonest = causes.sort((a, b) => b.count - a.count).slice(0, listedCausesMax);
    return commonest.map((cause) => withDeadLetterTarget(cause, reason));
  };
}

const uncompared = {
  compared: { failed: 0, acked: 0, isSample: false },
  shared: [],
  workers: [],
  succeedsAgain: false,
};
