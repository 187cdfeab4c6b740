// The refused programs of one queue or subscription, below its verdict.

import type { Reason } from '../../client/client.ts';
import { type GroupName, groupClient } from '../messages/message.ts';
import type { PollCall } from '../polls.ts';
import type { Screen } from '../screen.ts';
import type { Line } from '../terminal/line.ts';
import { severityLooks, signedLines } from './verdict.ts';

/**
 * The lines about a group's refused programs. The question goes to all nodes, so it is not asked for
 * a group that keeps up.
 */
export function refusalLines(
  screen: Screen,
  group: GroupName,
  why: readonly Reason[],
  width: number,
): Line[] {
  if (why[0]?.cause === 'keeping_up') {
    return [];
  }

  const fetch = (call: PollCall) => groupClient(screen, group).why(call);
  const key = `refusals ${group.noun} ${group.name}`;
  const [first] = screen.read(key, fetch, { delayMs: 60, everyMs: 5_000 }).value ?? [];

  return (first?.refusals ?? []).flatMap(({ details }) =>
    signedLines(severityLooks.warning, details.join(' '), width),
  );
}
