import { movedCount } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isAllowed } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { withFailureCauses } from '../../core/diagnosis/failures/add-evidence-to-causes.ts';
import { compareFailures } from '../../core/diagnosis/failures/compare-failures.ts';
import type { FailureSample } from '../../core/diagnosis/failures/failure-sample-types.ts';
import { mergeWorkerReports } from '../../core/diagnosis/workers/merge-worker-reports.ts';
import { findUnhealthyWorkers } from '../../core/diagnosis/workers/unhealthy-workers.ts';
import type { PartitionQuery } from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { LeaderSurvey } from '../lists/leader-survey.ts';
import type { PartitionPort } from '../partition-ports.ts';

/** Whether the actor may see the values, errors and worker names of a comparison. */
export const mayCompare = (
  catalog: CatalogService['state'],
  actor: Actor,
  record: GroupRecord,
): boolean => isAllowed(catalog, actor, 'browse', record);

/**
 * Adds the causes and their comparisons to the reasons `failing` and `dead_letters`. The reasons
 * stay as they are if a partition does not respond, because the counts would be too low.
 */
export async function explainFailures(
  survey: LeaderSurvey,
  record: GroupRecord,
  reasons: readonly Reason[],
): Promise<readonly Reason[]> {
  const { workers, unhealthy } = await askForAttempts(survey, record);
  const hasFailures =
    unhealthy.length > 0 ||
    reasons.some(({ cause }) => cause === 'failing' || cause === 'dead_letters');
  const samples = hasFailures ? await gatherSamples(survey, record) : [];
  if (survey.missing.size > 0) {
    return reasons;
  }

  // An unhealthy worker adds a reason below the share that the table warns of. The owner may allow
  // that.
  const severity = record.options.allowFailuresPercent ? 'fine' : 'failure';
  const causes = await survey.timeSlicer.finish(compareFailures(samples));
  return withFailureCauses(reasons, causes, unhealthy, workers, severity);
}

/**
 * Fetches the recent attempts from the leaders' memory, and finds the unhealthy workers in them.
 */
export async function askForAttempts(survey: LeaderSurvey, record: GroupRecord) {
  const { ports, runtime } = survey.catalog;
  const own = ports.ofRecord(record);
  const query = { type: 'workers', group: record.id, share: 1 / own.length } as const;
  const reports = await Promise.all(own.map((port) => askIfDefined(survey, port, query)));

  const workers = mergeWorkerReports(reports.filter((report) => report !== undefined));
  const unhealthy = await survey.timeSlicer.finish(findUnhealthyWorkers(workers, runtime.now));
  return { workers, unhealthy };
}

/** Asks a partition, which may not know a new group yet. */
export function askIfDefined<Q extends PartitionQuery>(
  survey: LeaderSurvey,
  port: PartitionPort,
  query: Q,
) {
  return survey.ask(port, query).catch((error: unknown) => {
    if (error instanceof BrokerError && error.code === 'queue_not_found') {
      return undefined;
    }
    throw error;
  });
}

/**
 * Samples each partition in proportion to its failures. The other partitions add their successes of
 * that time.
 */
async function gatherSamples(survey: LeaderSurvey, record: GroupRecord): Promise<FailureSample[]> {
  const counted = await Promise.all(
    survey.catalog.ports.ofRecord(record).map(async (port) => {
      const [part] =
        (await survey.ask(port, { type: 'groups', ids: [record.id], symptoms: true })) ?? [];
      return part
        ? [
            {
              port,
              failed: part.counts.dead + movedCount(part.symptoms ?? {}) + (part.retrying ?? 0),
            },
          ]
        : [];
    }),
  );
  const { failing = [], quiet = [] } = Object.groupBy(counted.flat(), ({ failed }) =>
    failed ? 'failing' : 'quiet',
  );
  const total = sumOf(failing, ({ failed }) => failed);
  // A leader of 0.9.0 leaves out some traits unless it is asked for exact terms.
  const query = { type: 'failureSample', group: record.id, withExactTerms: true } as const;
  const asked = failing.map(({ port, failed }) =>
    askIfDefined(survey, port, { ...query, share: failed / total }),
  );
  const samples = (await Promise.all(asked)).filter((sample) => sample !== undefined);
  const times = samples.flatMap(({ messages }) => messages.map(({ sentAt }) => sentAt));
  if (times.length === 0) {
    return samples;
  }
  const period = { from: Math.min(...times), to: Math.max(...times) };
  const others = quiet.map(({ port }) =>
    askIfDefined(survey, port, { ...query, share: 0.5 / quiet.length, period }),
  );
  return [...samples, ...(await Promise.all(others)).filter((sample) => sample !== undefined)];
}
