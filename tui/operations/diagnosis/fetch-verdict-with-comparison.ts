// Asks for a verdict with its comparison. A busy node reads its sample slowly, but knows the causes
// at once.

import type { MissingComparison } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { withoutComparison } from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import type { CallOptions, Chasqui, Reason, WhyOptions } from '../../client/client.ts';
import { hasErrorCode } from '../has-error-code.ts';

/** The state of a comparison whose call has failed with this error. */
export const comparisonStateAfter = (error: unknown): MissingComparison =>
  hasErrorCode(error, 'timed_out') ? 'timed_out' : 'failed';

type Groups = Pick<Chasqui['queues'], 'why' | 'incidents'>;

/**
 * Fetches the compared verdict. If that takes too long, it takes the comparison from the record of
 * the present incident. Without a record, it fetches the plain verdict, and marks it.
 */
export async function fetchVerdictWithComparison(
  groups: Groups,
  name: string,
  { recorded, ...call }: Omit<WhyOptions, 'compare'>,
): Promise<Reason[]> {
  try {
    return await groups.why(name, { ...call, compare: true, recorded });
  } catch (error) {
    if (!hasErrorCode(error, 'timed_out')) {
      throw error;
    }
  }

  if (!recorded && (await hasRecord(groups, name, call))) {
    return fetchVerdictWithComparison(groups, name, { ...call, recorded: true });
  }
  const reasons = await groups.why(name, call);
  return reasons.map((reason) => withoutComparison(reason, 'timed_out'));
}

/** Whether the node has kept a comparison of a present incident. */
async function hasRecord(groups: Groups, name: string, call: CallOptions): Promise<boolean> {
  const incidents = await groups.incidents(name, call).catch(() => []);
  return incidents.some(({ until, findings, causes }) => !until && (findings ?? causes));
}
