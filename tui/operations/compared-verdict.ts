// Asks for a verdict with its comparison. A busy node reads its sample slowly, but knows the causes
// at once.

import type { MissingComparison } from '../../proto/diagnosis/cause-row.ts';
import { withoutComparison } from '../../proto/diagnosis/missing-comparison.ts';
import type { CallOptions, Chasqui, Reason } from '../client/client.ts';
import { hasCode } from './has-code.ts';

/** The state of a comparison whose call has failed with this error. */
export const missingAfter = (error: unknown): MissingComparison =>
  hasCode(error, 'timed_out') ? 'timed_out' : 'failed';

/** Fetches the compared verdict. If that takes too long, it fetches the plain one, and marks it. */
export async function comparedVerdict(
  groups: Pick<Chasqui['queues'], 'why'>,
  name: string,
  call: CallOptions,
): Promise<Reason[]> {
  try {
    return await groups.why(name, { ...call, compare: true });
  } catch (error) {
    if (!hasCode(error, 'timed_out')) {
      throw error;
    }
    const reasons = await groups.why(name, call);
    return reasons.map((reason) => withoutComparison(reason, 'timed_out'));
  }
}
