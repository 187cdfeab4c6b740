// The refused programs of one queue or subscription, below its verdict.

import { addConnectionFlags } from '../../text/suggested-commands.ts';
import type { PollCall } from '../data-poller.ts';
import { type GroupName, groupClient } from '../messages/message-model.ts';
import type { Screen } from '../screen.ts';
import type { Line } from '../terminal/styled-line.ts';
import { linesWithSign, severityStyles } from './verdict-style.ts';

/** The lines about a group's refused programs. They may be the only sign of its trouble. */
export function refusalLines(screen: Screen, group: GroupName, width: number): Line[] {
  const fetch = (call: PollCall) => groupClient(screen, group).why(call);
  const key = `refusals ${group.noun} ${group.name}`;
  const [first] = screen.read(key, fetch, { delayMs: 60, everyMs: 5_000 }).value ?? [];

  const { target } = screen.connection;
  return (first?.refusals ?? []).flatMap(({ details, advice }) =>
    linesWithSign(
      severityStyles.warning,
      [...details, addConnectionFlags(advice, target)].join(' '),
      width,
    ),
  );
}
