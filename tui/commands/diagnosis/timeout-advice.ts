// Tells the user how to give a busy node more time for a diagnosis.

import type { Reason } from '../../client/client.ts';
import type { CommandContext } from '../command.ts';

/** The timeouts that are advised. A node closes a silent connection after two minutes. */
const advised = [
  { ms: 60_000, text: '1m' },
  { ms: 120_000, text: '2m' },
];

/** The advice after a timeout. It never names a time that the user has already given. */
export function timeoutAdviceText({
  timeout = 0,
}: Pick<CommandContext['common'], 'timeout'>): string {
  const longer = advised.find(({ ms }) => ms > timeout);
  return longer ? `To give it more time, add --timeout ${longer.text}.` : 'Try again later.';
}

/** Warns that more time would help, if one of these reasons lacks its comparison for that. */
export function warnSlowComparison(reasons: readonly Reason[], context: CommandContext): void {
  if (reasons.some(({ missingComparison }) => missingComparison === 'timed_out')) {
    context.note(`The node is busy. ${timeoutAdviceText(context.common)}`);
  }
}
