// The node's comparison of a queue's messages, for the panes that show its verdict.

import {
  isComparable,
  withoutComparison,
} from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import type { Reason } from '../../client/client.ts';
import { comparisonStateAfter } from '../../operations/diagnosis/fetch-verdict-with-comparison.ts';
import type { PollCall, PollResult } from '../data-poller.ts';
import { type GroupName, groupClient } from '../messages/message-model.ts';
import type { Screen } from '../screen.ts';
import { troublesIn } from './verdict-style.ts';

/** Reads the verdict of a group with its comparison. */
export function readComparison(screen: Screen, group: GroupName): PollResult<readonly Reason[]> {
  const fetch = (call: PollCall) =>
    groupClient(screen, group).why({ ...call, compare: true, recorded: true });
  const options = { delayMs: 60, everyMs: 5_000, isSlow: true };
  return screen.read(`comparison ${group.noun} ${group.name}`, fetch, options);
}

/**
 * Replaces the reasons of a live verdict by their compared forms, which may be some seconds older.
 * A reason without one says that its comparison is open, or has failed.
 */
export function readComparedReasons(
  screen: Screen,
  group: GroupName,
  why: readonly Reason[],
): readonly Reason[] {
  if (!troublesIn(why).some(isComparable)) {
    return why;
  }

  const { value = [], error } = readComparison(screen, group);
  const state = error === undefined ? 'open' : comparisonStateAfter(error);
  return why.map(
    (live) => value.find(({ cause }) => cause === live.cause) ?? withoutComparison(live, state),
  );
}
