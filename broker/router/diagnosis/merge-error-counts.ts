import type { AffectedGroup } from '../../../proto/http/broker-causes.ts';
import { mergeErrors } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { failedCountText } from '../../../proto/shared/diagnosis/format-text.ts';
import { recentDeadMs } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import type { Reason, Severity } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { ErrorCount } from '../../runtime/diagnosis/error-count-types.ts';
import type { GroupPart } from '../../runtime/queries/partition-query-types.ts';

/** The effect of one cause on one queue or subscription. */
export type GroupEffect = Omit<AffectedGroup, 'kind' | 'name' | 'paused' | 'mayChange'>;

interface GroupError extends Pick<ErrorCount, 'id' | 'error'> {
  readonly effect: GroupEffect;
}

/** Whether a count stands for a recent error, whose messages are ready again or acked. */
const isWithoutMessages = ({ retrying, dead }: ErrorCount): boolean => retrying + dead === 0;

/** Merges the errors that a group's partitions have counted. Empty unless all have counted them. */
export function errorsOfGroup(
  parts: readonly GroupPart[],
  reasons: readonly Reason[],
  now: number,
): GroupError[] {
  // An error without messages matters only while its group fails.
  const hasFailures = reasons.some(({ cause }) => cause === 'failing');
  const counts = parts
    .flatMap(({ errors }) => errors?.counts ?? [])
    .filter((count) => hasFailures || !isWithoutMessages(count));
  if (counts.length === 0 || parts.some(({ errors }) => errors === undefined)) {
    return [];
  }
  const severityOfCause = (wanted: string): Severity => {
    const reason = reasons.find(({ cause }) => cause === wanted);
    return reason ? reason.severity : 'fine';
  };
  // The failures of a webhook follow from its target.
  const isTargetDown = reasons.some(({ cause }) => cause === 'webhook_down');
  const ofRetries = isTargetDown ? 'fine' : severityOfCause('failing');
  const movedTo = reasons.find(({ cause }) => cause === 'dead_letters')?.facts.deadTo?.toString();
  const isSampled = parts.some(({ errors }) => errors?.isSampled);
  const hasRecentDead = ({ dead, lastDeadAt = now }: ErrorCount) =>
    dead > 0 && now - lastDeadAt < recentDeadMs;
  // A sample may miss all recent dead letters. Then any of the errors may be theirs.
  const ofOldDead = counts.some(hasRecentDead) ? 'fine' : severityOfCause('dead_letters');
  return Array.from(
    Map.groupBy(counts, ({ id }) => id),
    ([id, same]) => {
      const sum = (field: 'retrying' | 'lastAttempt' | 'dead') =>
        Math.round(sumOf(same, (count) => count[field]));
      const retrying = sum('retrying');
      const dead = sum('dead');
      const ofDead = same.some(hasRecentDead) ? severityOfCause('dead_letters') : ofOldDead;
      const isRetried = retrying > 0 || (ofDead === 'fine' && same.some(isWithoutMessages));
      const isFailing = dead === 0 || (isRetried && ofRetries !== 'fine');
      const effect: GroupEffect = {
        problem: isFailing ? 'failing' : 'dead_letters',
        severity: isFailing ? ofRetries : ofDead,
        sentence: failedCountText(retrying, dead, isSampled, movedTo),
        messages: retrying + dead,
        retrying,
        lastAttempt: sum('lastAttempt'),
        ...(movedTo && dead > 0 ? { dead: 0, movedTo } : { dead }),
        ...(isSampled && { estimated: true }),
      };
      return { id, error: same.map(({ error }) => error).reduce(mergeErrors), effect };
    },
  );
}
