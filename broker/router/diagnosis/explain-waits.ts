import {
  isWaitReason,
  withWaitFindings,
} from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import { postponeRuleIn } from '../../../proto/shared/diagnosis/groups/postponed-messages.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { compareWaits } from '../../core/diagnosis/waits/find-wait-culprits.ts';
import {
  asksForRuns,
  emptyQuestion,
  questionOf,
  type WaitQuestion,
  type WaitSample,
} from '../../core/diagnosis/waits/waiting-and-running-sample.ts';
import { mergeWorkerReports } from '../../core/diagnosis/workers/merge-worker-reports.ts';
import type { WorkerLastAttempt } from '../../core/diagnosis/workers/stuck-workers.ts';
import type { LeaderSurvey } from '../lists/leader-survey.ts';
import { askIfDefined } from './explain-failures.ts';

/**
 * Adds the findings about the waiting and running messages to the worst reason for a wait. The
 * reasons stay as they are if a partition does not respond, because its messages may be the
 * culprits.
 */
export async function explainWaits(
  survey: LeaderSurvey,
  record: GroupRecord,
  reasons: readonly Reason[],
): Promise<readonly Reason[]> {
  const { runtime } = survey.catalog;
  const waits = reasons.filter(isWaitReason);
  if (waits.length === 0) {
    return reasons;
  }

  const question = questionOf(waits, postponeRuleIn(reasons), await usesPriorities(survey, record));
  if (question === undefined) {
    return reasons;
  }

  const samples = await gatherSamples(survey, record, question);
  const lastEnds = asksForRuns(question) ? await gatherLastEnds(survey, record) : [];
  if (survey.missing.size > 0) {
    return reasons;
  }
  const findings = await survey.timeSlicer.finish(
    compareWaits(samples, question, runtime.now, lastEnds),
  );
  return reasons.map((one) => (one === waits[0] ? withWaitFindings(one, findings) : one));
}

/** Asks whether any partition has a message with a priority. That reads no message. */
async function usesPriorities(survey: LeaderSurvey, record: GroupRecord): Promise<boolean> {
  const query = {
    type: 'waitSample',
    group: record.id,
    share: 0,
    question: emptyQuestion,
  } as const;
  const ports = survey.catalog.ports.ofRecord(record);
  const samples = await Promise.all(ports.map((port) => askIfDefined(survey, port, query)));
  return samples.some((sample) => sample?.usesPriorities);
}

/** Asks when each worker last ended a job. A sample of finished jobs could miss that one. */
async function gatherLastEnds(
  survey: LeaderSurvey,
  record: GroupRecord,
): Promise<WorkerLastAttempt[]> {
  const query = { type: 'workers', group: record.id, share: 0 } as const;
  const ports = survey.catalog.ports.ofRecord(record);
  const reports = await Promise.all(ports.map((port) => askIfDefined(survey, port, query)));
  const { workers } = mergeWorkerReports(reports.filter((report) => report !== undefined));
  return workers.filter(({ acks, failures }) => acks + failures > 0);
}

/**
 * Gives half of the sample to the partitions in equal parts, and half in proportion to their
 * messages.
 */
async function gatherSamples(
  survey: LeaderSurvey,
  record: GroupRecord,
  question: WaitQuestion,
): Promise<WaitSample[]> {
  const ports = survey.catalog.ports.ofRecord(record);
  const sizes = await Promise.all(
    ports.map(async (port) => {
      const [part] = (await survey.ask(port, { type: 'groups', ids: [record.id] })) ?? [];
      return 1 + (part ? part.counts.ready + part.counts.leased : 0);
    }),
  );
  const total = sumOf(sizes);
  const asked = ports.map((port, index) => {
    const share = (1 / ports.length + sizes[index]! / total) / 2;
    return askIfDefined(survey, port, { type: 'waitSample', group: record.id, share, question });
  });
  return (await Promise.all(asked)).filter((sample) => sample !== undefined);
}
